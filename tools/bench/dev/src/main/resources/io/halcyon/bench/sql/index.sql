\set k random(0, 19999)
SELECT id, k, c FROM rec WHERE k = :k;
