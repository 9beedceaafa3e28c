CREATE OR REPLACE VIEW open_purchase AS SELECT * FROM purchase WHERE status = 'open';
