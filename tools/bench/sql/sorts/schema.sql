-- For SUITE=sorts bench/compare-bulk.sh.
CREATE TABLE event (id int PRIMARY KEY, visitor int, kind int, millis int, page text);
INSERT INTO event
SELECT i, i * 7919::bigint % 30011, i % 20, i * 104729::bigint % 100003, md5((i % 100000)::text)
FROM generate_series(1, 500000) i;
ANALYZE event;
