\set user random(1, 10000)
SELECT id FROM posts WHERE id = :user OR user_id = :user;
