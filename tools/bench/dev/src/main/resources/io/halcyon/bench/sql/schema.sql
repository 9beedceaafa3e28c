CREATE TABLE accounts (id bigint PRIMARY KEY, balance bigint);
CREATE TABLE rec (id bigint PRIMARY KEY, k int, c varchar(120));
CREATE TABLE ins (id bigint PRIMARY KEY, c varchar(120));
INSERT INTO accounts SELECT i, 1000 FROM generate_series(1, 100000) i;
INSERT INTO rec SELECT i, i % 20000, repeat(md5(i::text), 3) FROM generate_series(1, 100000) i;
CREATE INDEX rec_k ON rec (k);
ANALYZE;
