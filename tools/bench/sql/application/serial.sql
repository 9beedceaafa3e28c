INSERT INTO tasks (state) VALUES ('ready') RETURNING id;
