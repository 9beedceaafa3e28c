\set age random(1, 30000)
SELECT id, title FROM posts WHERE (created, id) < (now() - :age * interval '1 min', 0) ORDER BY created DESC, id DESC LIMIT 20;
