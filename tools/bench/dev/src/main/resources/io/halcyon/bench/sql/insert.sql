\set id random(1, 4000000000000000000)
\set text random(1000000000, 9999999999)
INSERT INTO ins VALUES (:id, repeat(:text, 10));
