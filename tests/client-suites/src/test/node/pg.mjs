// node-postgres: values both ways, named statements, cursors, errors, a pool, notifications.
import assert from 'node:assert/strict';
import pg from 'pg';
import Cursor from 'pg-cursor';
import { covered } from './covered.mjs';

const pool = new pg.Pool({ max: 3, options: '-c search_path=node_pg' });
try {
  await pool.query('drop schema if exists node_pg cascade');
  await pool.query('create schema node_pg');
  await pool.query(
    `create table item (id bigserial primary key, name text not null unique, price numeric(10,2),
       tags text[], detail jsonb, data bytea, made timestamptz default now())`,
  );
  const made = await pool.query(
    'insert into item (name, price, tags, detail, data) values ($1, $2, $3, $4, $5) returning *',
    ['a', '12.50', ['x', 'y,z'], { deep: [1, null] }, Buffer.from([0, 255])],
  );
  const [row] = made.rows;
  assert.equal(row.id, '1');
  assert.equal(row.price, '12.50');
  assert.deepEqual(row.tags, ['x', 'y,z']);
  assert.deepEqual(row.detail, { deep: [1, null] });
  assert.deepEqual(row.data, Buffer.from([0, 255]));
  assert.ok(row.made instanceof Date);

  const named = { name: 'by-name', text: 'select id from item where name = any($1)' };
  for (let i = 0; i < 3; i++) {
    assert.equal((await pool.query({ ...named, values: [['a', 'b']] })).rowCount, 1);
  }
  await assert.rejects(pool.query("insert into item (name) values ('a')"), (error) => {
    assert.equal(error.code, '23505');
    assert.equal(error.constraint, 'item_name_key');
    assert.equal(error.table, 'item');
    assert.equal(error.schema, 'node_pg');
    assert.match(error.detail, /\(name\)=\(a\)/);
    return true;
  });

  const client = await pool.connect();
  const cursor = client.query(new Cursor('select g from generate_series(1, 10) g'));
  assert.equal((await cursor.read(4)).length, 4);
  assert.equal((await cursor.read(100)).length, 6);
  await cursor.close();
  await client.query('begin');
  await client.query("update item set price = 1 where name = 'a'");
  await client.query('rollback');
  client.release();
  assert.equal((await pool.query('select price from item')).rows[0].price, '12.50');

  const listener = await pool.connect();
  const heard = new Promise((resolve) => listener.on('notification', resolve));
  await listener.query('listen node_pg');
  await pool.query("select pg_notify('node_pg', 'one')");
  const { channel, payload } = await heard;
  assert.deepEqual([channel, payload], ['node_pg', 'one']);
  await listener.query('unlisten *');
  listener.release();
} finally {
  await pool.end();
}
covered('pg', 'rows, arrays, jsonb, bytea, named statements, cursors, error fields, pools, notifications');
