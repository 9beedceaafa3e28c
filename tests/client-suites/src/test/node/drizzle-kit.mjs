// drizzle-kit compares a schema in code with the catalog, so a second push must find no changes.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { covered } from './covered.mjs';

const connection = ['--dialect=postgresql', `--url=${process.env.DATABASE_URL}`];
const kit = (...words) =>
  execFileSync('node_modules/.bin/drizzle-kit', [...words, ...connection], { encoding: 'utf8' });
const push = () => kit('push', '--schema=drizzle-kit-schema.mjs', '--verbose');

assert.match(push(), /Changes applied/);
assert.match(push(), /No changes detected/);

rmSync('pulled', { recursive: true, force: true });
kit('pull', '--out=pulled');
const pulled = readFileSync('pulled/schema.ts', 'utf8');
for (const expected of [
  `pgEnum("mood", ['sad', 'glad'])`,
  'id: serial().primaryKey()',
  'name: varchar({ length: 40 }).notNull()',
  'generatedAlwaysAsIdentity(',
  'unique("users_name_unique")',
  'index("posts_author").using("btree", table.author.asc()',
  'table.price.desc()',
  'index("posts_tags").using("gin", table.tags.asc().nullsLast().op("array_ops"))',
  'onDelete("cascade")',
  'check("posts_price"',
  'primaryKey({ columns: [table.post, table.reader]',
  'pgView("names"',
]) {
  assert.ok(pulled.includes(expected), `${expected} is missing from ${pulled}`);
}
covered('drizzle-kit', 'push, a second push without changes, pull');
