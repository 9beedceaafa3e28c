-- The tables of statements.txt: 20,000 users and 200,000 events.
DROP TABLE IF EXISTS events, users;
CREATE TABLE users (id int PRIMARY KEY, org int, created timestamptz);
INSERT INTO users SELECT i, i % 200, timestamptz '2024-01-01Z' + i * interval '1 min' FROM generate_series(0, 20000) i;
CREATE TABLE events (id int PRIMARY KEY, user_id int, editor int REFERENCES users, at timestamptz, amount int, note text);
INSERT INTO events SELECT i, i * 7 % 20000 + 1, i % 100 + 1, timestamptz '2024-01-01Z' + i * interval '1 min', i % 1000, 'n' || i
  FROM generate_series(1, 200000) i;
CREATE INDEX ON users (org);
CREATE INDEX ON events (user_id);
CREATE INDEX ON events (at);
ANALYZE;
