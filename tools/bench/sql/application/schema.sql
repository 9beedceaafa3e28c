CREATE TABLE users (id serial PRIMARY KEY, email text UNIQUE NOT NULL, name text);
CREATE TABLE posts (id bigserial PRIMARY KEY, user_id int NOT NULL REFERENCES users, title text, body text, created timestamptz, comments int DEFAULT 0);
CREATE TABLE comments (id bigserial PRIMARY KEY, post_id bigint REFERENCES posts, body text);
CREATE TABLE tasks (id serial PRIMARY KEY, state text);
INSERT INTO users (email, name) SELECT 'u' || i || '@x.org', 'name' || i FROM generate_series(1, 10000) i;
INSERT INTO posts (user_id, title, body, created)
  SELECT 1 + i % 10000, 't' || i, repeat(md5(i::text), 4), now() - i * interval '1 min' FROM generate_series(1, 30000) i;
INSERT INTO tasks (state) SELECT 'ready' FROM generate_series(1, 30000);
CREATE INDEX ON posts (user_id);
CREATE INDEX ON posts (created);
CREATE INDEX ON comments (post_id);
CREATE INDEX ON tasks (state, id);
ANALYZE;
