// Drizzle: typed queries over a schema in code, relational queries, transactions.
import assert from 'node:assert/strict';
import { count, eq, relations, sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, jsonb, pgSchema, serial, text, timestamp } from 'drizzle-orm/pg-core';
import pg from 'pg';
import { covered } from './covered.mjs';

const suite = pgSchema('drizzle_suite');
const mood = suite.enum('mood', ['sad', 'glad']);
const users = suite.table('users', {
  id: serial('id').primaryKey(),
  name: text('name').notNull().unique(),
  mood: mood('mood').default('glad'),
  detail: jsonb('detail'),
  made: timestamp('made', { withTimezone: true }).defaultNow(),
});
const posts = suite.table('posts', {
  id: serial('id').primaryKey(),
  author: integer('author').references(() => users.id),
  tags: text('tags').array(),
});
const usersRelations = relations(users, ({ many }) => ({ posts: many(posts) }));
const postsRelations = relations(posts, ({ one }) => ({
  user: one(users, { fields: [posts.author], references: [users.id] }),
}));

const pool = new pg.Pool({ max: 2 });
const db = drizzle(pool, { schema: { users, posts, usersRelations, postsRelations } });
try {
  await db.execute(sql`drop schema if exists drizzle_suite cascade`);
  await db.execute(sql`create schema drizzle_suite`);
  await db.execute(sql`create type drizzle_suite.mood as enum ('sad', 'glad')`);
  await db.execute(sql`create table drizzle_suite.users (id serial primary key, name text not null
    unique, mood drizzle_suite.mood default 'glad', detail jsonb, made timestamptz default now())`);
  await db.execute(sql`create table drizzle_suite.posts (id serial primary key,
    author integer references drizzle_suite.users, tags text[])`);

  const [ada] = await db.insert(users).values({ name: 'Ada', detail: { a: 1 } }).returning();
  assert.equal(ada.mood, 'glad');
  assert.ok(ada.made instanceof Date);
  await db.insert(posts).values([{ author: ada.id, tags: ['a', 'b'] }, { author: ada.id }]);
  await db
    .insert(users)
    .values({ name: 'Ada', mood: 'sad' })
    .onConflictDoUpdate({ target: users.name, set: { mood: 'sad' } });
  const [joined] = await db
    .select({ name: users.name, mood: users.mood, posts: count(posts.id) })
    .from(users)
    .leftJoin(posts, eq(posts.author, users.id))
    .groupBy(users.id);
  assert.deepEqual(joined, { name: 'Ada', mood: 'sad', posts: 2 });

  const found = await db.query.users.findFirst({
    columns: { name: true },
    with: { posts: { columns: { tags: true }, orderBy: (post) => post.id } },
  });
  assert.deepEqual(found, { name: 'Ada', posts: [{ tags: ['a', 'b'] }, { tags: null }] });

  await assert.rejects(
    db.transaction(async (tx) => {
      await tx.delete(posts);
      tx.rollback();
    }),
  );
  assert.equal(await db.$count(posts), 2);
} finally {
  await pool.end();
}
covered('drizzle-orm', 'insert, upsert, enums, arrays, joins, relational queries, transactions');
