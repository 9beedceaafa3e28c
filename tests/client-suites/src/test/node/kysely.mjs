// Kysely's migrator and kysely-codegen introspect every column, also those of views.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { Kysely, PostgresDialect, sql } from 'kysely';
import { Migrator } from 'kysely/migration';
import pg from 'pg';
import { covered } from './covered.mjs';

const db = new Kysely({ dialect: new PostgresDialect({ pool: new pg.Pool() }) });
const migrations = {
  '1-pets': {
    async up({ schema }) {
      await schema.createType('species').asEnum(['cat', 'dog']).execute();
      await schema
        .createTable('pets')
        .addColumn('id', 'serial', (column) => column.primaryKey())
        .addColumn('species', sql`species`, (column) => column.notNull())
        .execute();
      await schema.createView('cats').as(sql`select id from pets where species = 'cat'`).execute();
    },
  },
  '2-names': {
    up: ({ schema }) => schema.alterTable('pets').addColumn('names', sql`text[]`).execute(),
    down: ({ schema }) => schema.alterTable('pets').dropColumn('names').execute(),
  },
};
const migrator = new Migrator({ db, provider: { getMigrations: async () => migrations } });

function applied({ error, results }) {
  assert.ifError(error);
  return results.map((result) => result.migrationName);
}

assert.deepEqual(applied(await migrator.migrateToLatest()), ['1-pets', '2-names']);
assert.deepEqual(applied(await migrator.migrateDown()), ['2-names']);
assert.deepEqual(applied(await migrator.migrateToLatest()), ['2-names']);
assert.deepEqual(applied(await migrator.migrateToLatest()), []);
await db.destroy();
covered('kysely', 'migrations up and down with a view present');

const options = ['--dialect=postgres', `--url=${process.env.DATABASE_URL}`, '--print'];
const types = execFileSync('node_modules/.bin/kysely-codegen', options, { encoding: 'utf8' });
for (const expected of [
  'type Species = "cat" | "dog";',
  'interface Cats { id: number | null; }',
  'interface Pets { id: Generated<number>; names: string[] | null; species: Species; }',
  'interface DB { cats: Cats; pets: Pets; }',
]) {
  assert.ok(types.replace(/\s+/g, ' ').includes(expected), `${expected} is missing from ${types}`);
}
covered('kysely-codegen', 'types of a table, a view and an enum');
