SELECT max(id) FROM posts;
