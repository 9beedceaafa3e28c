UPDATE tasks SET state = 'done' WHERE id = (SELECT id FROM tasks WHERE state = 'ready' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED);
