// TypeORM: synchronize (which reads the whole schema), relations, query builder, locks.
import assert from 'node:assert/strict';
import { DataSource, EntitySchema } from 'typeorm';
import { covered } from './covered.mjs';

const Author = new EntitySchema({
  name: 'Author',
  columns: {
    id: { type: 'int', primary: true, generated: 'increment' },
    name: { type: 'varchar', length: 40, unique: true },
    rank: { type: 'enum', enum: ['new', 'known'], default: 'new' },
    made: { type: 'timestamptz', createDate: true },
    version: { type: 'int', version: true },
  },
  relations: { books: { type: 'one-to-many', target: 'Book', inverseSide: 'author' } },
});
const Book = new EntitySchema({
  name: 'Book',
  columns: {
    id: { type: 'uuid', primary: true, generated: 'uuid' },
    title: { type: 'text', comment: 'as on the cover' },
    detail: { type: 'jsonb', nullable: true },
    price: { type: 'numeric', precision: 8, scale: 2, default: 0 },
    tags: { type: 'text', array: true, default: '{}' },
  },
  indices: [{ columns: ['title'] }],
  checks: [{ expression: 'price >= 0' }],
  relations: {
    author: { type: 'many-to-one', target: 'Author', inverseSide: 'books', onDelete: 'CASCADE' },
    topics: { type: 'many-to-many', target: 'Topic', joinTable: true, cascade: true },
  },
});
const Topic = new EntitySchema({
  name: 'Topic',
  columns: { name: { type: 'varchar', primary: true } },
});
const source = new DataSource({
  type: 'postgres',
  host: process.env.PGHOST,
  port: Number(process.env.PGPORT),
  username: process.env.PGUSER,
  database: process.env.PGDATABASE,
  schema: 'typeorm_suite',
  entities: [Author, Book, Topic],
});
await source.initialize();
try {
  await source.query('drop schema if exists typeorm_suite cascade');
  await source.query('create schema typeorm_suite');
  await source.synchronize();
  const left = await source.driver.createSchemaBuilder().log();
  assert.deepEqual(left.upQueries.map((query) => query.query), [], 'nothing is left to change');

  const authors = source.getRepository('Author');
  const books = source.getRepository('Book');
  const ada = await authors.save({ name: 'Ada' });
  assert.equal(ada.rank, 'new');
  await books.save([
    { title: 'One', author: ada, topics: [{ name: 'math' }], detail: { pages: 1 } },
    { title: 'Two', author: ada, price: 3, tags: ['x'] },
  ]);
  const found = await authors.findOne({
    where: { books: { title: 'One' } },
    relations: { books: { topics: true } },
  });
  assert.equal(found.books[0].topics[0].name, 'math');
  const [page, total] = await books.findAndCount({
    relations: { author: true },
    order: { title: 'DESC' },
    take: 1,
  });
  assert.equal(total, 2);
  assert.equal(page[0].author.name, 'Ada');
  const sums = await books
    .createQueryBuilder('b')
    .select('sum(b.price)', 'sum')
    .leftJoin('b.author', 'a')
    .groupBy('a.id')
    .getRawOne();
  assert.equal(sums.sum, '3.00');
  await source.transaction(async (manager) => {
    const locked = await manager.findOne('Author', {
      where: { id: ada.id },
      lock: { mode: 'pessimistic_write' },
    });
    locked.rank = 'known';
    assert.equal((await manager.save('Author', locked)).version, 2);
  });
  await authors.upsert({ name: 'Ada', rank: 'new' }, ['name']);
  await authors.delete({ name: 'Ada' });
  assert.equal(await books.count(), 0);
} finally {
  await source.destroy();
}
covered('typeorm', 'synchronize, relations, query builder, paging, locks, upsert');
