// The schema that drizzle-kit.mjs pushes.
import { sql } from 'drizzle-orm';
import * as pg from 'drizzle-orm/pg-core';

export const mood = pg.pgEnum('mood', ['sad', 'glad']);
export const users = pg.pgTable('users', {
  id: pg.serial().primaryKey(),
  name: pg.varchar({ length: 40 }).notNull().unique(),
  token: pg.uuid().defaultRandom(),
  mood: mood().default('glad'),
  detail: pg.jsonb().default({ a: 1 }),
  made: pg.timestamp({ withTimezone: true }).defaultNow(),
});
export const posts = pg.pgTable(
  'posts',
  {
    id: pg.integer().primaryKey().generatedAlwaysAsIdentity(),
    author: pg.integer().references(() => users.id, { onDelete: 'cascade' }),
    tags: pg.text().array().default(['new', 'draft']),
    price: pg.numeric({ precision: 8, scale: 2 }),
  },
  (table) => [
    pg.index('posts_author').on(table.author, table.price.desc()),
    pg.index('posts_tags').using('gin', table.tags),
    pg.check('posts_price', sql`${table.price} >= 0`),
  ],
);
export const likes = pg.pgTable(
  'likes',
  { post: pg.integer().notNull(), reader: pg.integer().notNull() },
  (table) => [pg.primaryKey({ columns: [table.post, table.reader] })],
);
export const names = pg.pgView('names').as((query) => query.select({ name: users.name }).from(users));
