\set id random(1, 100000)
\set text random(1000000000, 9999999999)
UPDATE rec SET c = repeat(:text, 10) WHERE id = :id;
