-- The parameter differs in each run, so that no cache has the result.
\set offset random(1, 1000000000)
SELECT count(*), sum(k) FROM rec WHERE (id + :offset) % 50 = 0 AND c LIKE '%a%';
