-- psql's backslash commands, each of which asks the catalog a lot. An error ends it.
SET client_min_messages = warning;
DROP SCHEMA IF EXISTS psql_suite CASCADE;
CREATE SCHEMA psql_suite;
SET search_path = psql_suite;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE item (
    id      serial PRIMARY KEY,
    name    varchar(10) NOT NULL DEFAULT 'x',
    mood    mood,
    price   numeric(8, 2) CHECK (price > 0),
    twice   int GENERATED ALWAYS AS (id * 2) STORED,
    part_of int REFERENCES item ON DELETE CASCADE,
    UNIQUE (name, mood)
);
CREATE INDEX item_name ON item (lower(name) DESC) INCLUDE (price) WHERE price > 1;
CREATE VIEW cheap AS SELECT id, name FROM item WHERE price < 3;
CREATE MATERIALIZED VIEW moods AS SELECT mood, count(*) FROM item GROUP BY mood;
COMMENT ON TABLE item IS 'what is sold';
\d
\d+
\dt+
\dti
\dv
\ds+
\dn+
\l
\du+
\dp
\df
\da
\do
\dT+
\dC
\dD
\dx
\dy
\des
\dew
\deu
\dE
\ddp
\dRp
\dRs
\dA
\dm+
\dP
\dconfig
\dl
\sv cheap
\d item
\d+ item
\d cheap
\d+ cheap
\d+ moods
\d item_pkey
\d item_id_seq
\dt item*
\di+ item*
