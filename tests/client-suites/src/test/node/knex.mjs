// knex: its schema builder and migrations (which lock), queries, transactions.
import assert from 'node:assert/strict';
import Knex from 'knex';
import { covered } from './covered.mjs';

const knex = Knex({ client: 'pg', connection: {}, searchPath: ['knex_suite'], pool: { max: 2 } });
const migrations = {
  getMigrations: async () => ['first', 'second'],
  getMigrationName: (name) => name,
  getMigration: async (name) => steps[name],
};
const steps = {
  first: {
    up: (db) =>
      db.schema
        .createTable('author', (table) => {
          table.increments();
          table.string('name', 80).notNullable().unique();
          table.enu('rank', ['new', 'known']).defaultTo('new');
          table.timestamps(true, true);
        })
        .createTable('book', (table) => {
          table.uuid('id').primary();
          table.integer('author_id').notNullable().references('author.id').onDelete('cascade');
          table.string('title').index();
          table.jsonb('detail');
          table.decimal('price', 8, 2).comment('in euro');
        }),
    down: (db) => db.schema.dropTable('book').dropTable('author'),
  },
  second: {
    up: (db) =>
      db.schema.alterTable('book', (table) => {
        table.boolean('sold').notNullable().defaultTo(false);
        table.renameColumn('title', 'name');
        table.string('note', 10);
      }),
    down: (db) => db.schema.alterTable('book', (table) => table.dropColumns('sold', 'note')),
  },
};
const id = '0195d8a0-0000-7000-8000-000000000001';
try {
  await knex.raw('drop schema if exists knex_suite cascade');
  await knex.raw('create schema knex_suite');
  const [, ran] = await knex.migrate.latest({ migrationSource: migrations });
  assert.deepEqual(ran, ['first', 'second']);
  assert.equal((await knex.migrate.latest({ migrationSource: migrations }))[1].length, 0);
  assert.equal(await knex.schema.hasTable('book'), true);
  assert.equal(await knex.schema.hasTable('none'), false);
  assert.equal(await knex.schema.hasColumn('book', 'sold'), true);
  const columns = await knex('book').columnInfo();
  assert.deepEqual(columns.note, {
    type: 'character varying',
    maxLength: 10,
    nullable: true,
    defaultValue: null,
  });

  const [author] = await knex('author').insert({ name: 'Ada' }).returning('*');
  assert.equal(author.rank, 'new');
  await assert.rejects(knex('author').insert({ name: 'Eve', rank: 'none' }), { code: '23514' });
  await knex('book').insert({ id, author_id: author.id, name: 'One', detail: { pages: 3 } });
  await knex('book')
    .insert({ id, author_id: author.id, name: 'Two', price: 5 })
    .onConflict('id')
    .merge(['name', 'price']);
  const found = await knex('book as b')
    .join('author as a', 'a.id', 'b.author_id')
    .select('a.name as author', 'b.name', 'b.detail')
    .whereRaw("detail ->> 'pages' = ?", ['3'])
    .first();
  assert.deepEqual(found, { author: 'Ada', name: 'Two', detail: { pages: 3 } });
  const [{ count }] = await knex('book').count('*');
  assert.equal(count, '1');

  await assert.rejects(
    knex.transaction(async (trx) => {
      await trx('book').where({ id }).forUpdate().first();
      await trx('book').del();
      throw new Error('no');
    }),
    { message: 'no' },
  );
  assert.equal((await knex('book').where('price', '>', 4).pluck('id')).length, 1);
  await knex.migrate.rollback({ migrationSource: migrations }, true);
  assert.equal(await knex.schema.hasTable('book'), false);
} finally {
  await knex.destroy();
}
covered('knex', 'migrations, schema builder, columnInfo, insert, upsert, joins, transactions');
