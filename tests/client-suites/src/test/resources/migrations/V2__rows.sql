INSERT INTO customer (email) VALUES ('ada@example.org'), ('bob@example.org');
INSERT INTO purchase (customer_id, total) SELECT id, id * 10 FROM customer;

DO $$
BEGIN
    ALTER TABLE purchase ADD COLUMN note text;
EXCEPTION
    WHEN duplicate_column THEN NULL;
END
$$;
