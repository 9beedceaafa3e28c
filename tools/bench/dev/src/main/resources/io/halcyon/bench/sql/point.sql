\set id random(1, 100000)
SELECT id, k, c FROM rec WHERE id = :id;
