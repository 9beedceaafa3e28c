CREATE EXTENSION IF NOT EXISTS pg_trgm;
DROP TABLE IF EXISTS plain, item, counted, history;
CREATE TABLE plain (id int PRIMARY KEY, doc jsonb, tags int[], name text);
INSERT INTO plain
SELECT g, jsonb_build_object('kind', 'k' || g % 5, 'user', g % 20000, 'on', g % 2 = 0, 'ref', md5(g::text)),
  ARRAY[g % 7, 100 + g % 1000, 5000 + g % 1013],
  left(md5(g::text), 12) || ' ' || (ARRAY['alpha', 'beta', 'gamma'])[1 + g % 3]
FROM generate_series(1, 200000) g;
CREATE TABLE item (LIKE plain INCLUDING ALL);
INSERT INTO item TABLE plain;
CREATE INDEX ON item USING gin (doc jsonb_path_ops);
CREATE INDEX ON item USING gin (tags);
CREATE INDEX ON item USING gin (name gin_trgm_ops);

CREATE TABLE counted (id int PRIMARY KEY, n int);
INSERT INTO counted SELECT g, 0 FROM generate_series(1, 1000) g;
CREATE TABLE history (id serial PRIMARY KEY, counted int);
CREATE OR REPLACE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
  AS 'BEGIN INSERT INTO history (counted) VALUES (NEW.id); RETURN NULL; END';
CREATE TRIGGER note AFTER UPDATE ON counted FOR EACH ROW EXECUTE FUNCTION note();
ANALYZE;
