-- Flyway runs this in a transaction of its own.
CREATE TYPE status AS ENUM ('open', 'paid');

CREATE TABLE customer (
    id    bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    email varchar(80) NOT NULL UNIQUE
);

CREATE TABLE purchase (
    id          bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    customer_id bigint NOT NULL REFERENCES customer,
    status      status NOT NULL DEFAULT 'open',
    total       numeric(10, 2) CHECK (total >= 0)
);

CREATE FUNCTION folded(address text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(address)';

CREATE FUNCTION fold_email() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.email := folded(NEW.email);
    RETURN NEW;
END $$;

CREATE TRIGGER fold_email BEFORE INSERT OR UPDATE ON customer FOR EACH ROW EXECUTE FUNCTION fold_email();
