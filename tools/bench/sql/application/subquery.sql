\set user random(1, 10000)
SELECT id FROM posts WHERE user_id IN (SELECT id FROM users WHERE email LIKE 'u' || :user || '@%');
