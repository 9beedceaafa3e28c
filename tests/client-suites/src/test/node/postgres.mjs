// postgres.js: it prepares every statement, and must recover when ALTER TABLE makes one stale.
import assert from 'node:assert/strict';
import postgres from 'postgres';
import { covered } from './covered.mjs';

const sql = postgres({ max: 1, onnotice: () => {} });
const all = async () => [...(await sql`select * from jars order by id`)];
const add = (id, size) => sql`insert into jars (id, size) values (${id}, ${size})`;

await sql`create table jars (id int primary key, size text)`;
await add(1, '10');
assert.deepEqual(await all(), [{ id: 1, size: '10' }]);

await sql`alter table jars add lid boolean default true`;
assert.deepEqual(await all(), [{ id: 1, size: '10', lid: true }]);

await sql`alter table jars alter size type int using size::int`;
await add(2, 20);
await sql`alter table jars rename lid to closed`;
assert.deepEqual(await all(), [
  { id: 1, size: 10, closed: true },
  { id: 2, size: 20, closed: true },
]);

await sql`drop table jars`;
await sql.end();
covered('postgres', 'prepared statements across added, retyped and renamed columns');
