\set post random(1, 100)
BEGIN;
INSERT INTO comments (post_id, body) VALUES (:post, 'hello');
UPDATE posts SET comments = comments + 1 WHERE id = :post;
COMMIT;
