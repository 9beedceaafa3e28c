// The schema and the GraphQL requests that both versions of PostGraphile serve.
import assert from 'node:assert/strict';
import { once } from 'node:events';

export const forum = `
  create schema forum;
  create type forum.state as enum ('draft', 'public');
  create table forum.authors (id serial primary key, name text not null unique);
  comment on table forum.authors is 'Writes posts.';
  create table forum.posts (
    id int primary key,
    author_id int not null references forum.authors,
    title text not null,
    state forum.state not null default 'draft',
    tags text[],
    written date default '2026-01-02');
  create index on forum.posts (author_id);
  create view forum.drafts as select title from forum.posts where state = 'draft';
  create function forum.authors_initial(author forum.authors) returns text
    language sql stable as 'select left(author.name, 1)';
  create function forum.search(word text) returns setof forum.posts
    language sql stable as 'select * from forum.posts where title ~ word order by id';
  create function forum.publish(post int) returns forum.posts
    language sql as $$ update forum.posts set state = 'public' where id = post returning * $$`;

export async function exercise(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  async function ask(query) {
    const response = await fetch(`http://127.0.0.1:${server.address().port}/graphql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', connection: 'close' },
      body: JSON.stringify({ query }),
    });
    const { data, errors } = await response.json();
    assert.deepEqual(errors, undefined);
    return Object.values(data)[0];
  }
  const expect = async (query, answer) => assert.deepEqual(await ask(query), answer);

  await expect('{ __type(name: "Author") { description } }', { description: 'Writes posts.' });
  const { author } = await ask('mutation { createAuthor(input: {author: {name: "Ada"}}) { author { id } } }');
  for (const id of [1, 2, 3]) {
    const post = `{id: ${id}, authorId: ${author.id}, title: "Note ${id}", tags: ["a", "b c"]}`;
    await expect(
      `mutation { createPost(input: {post: ${post}}) { post { state tags written authorByAuthorId { name } } } }`,
      { post: { state: 'DRAFT', tags: ['a', 'b c'], written: '2026-01-02', authorByAuthorId: { name: 'Ada' } } },
    );
  }
  await expect(
    '{ allAuthors { nodes { initial postsByAuthorId(first: 1, orderBy: ID_DESC) { totalCount nodes { id } } } } }',
    { nodes: [{ initial: 'A', postsByAuthorId: { totalCount: 3, nodes: [{ id: 3 }] } }] },
  );
  const { pageInfo } = await ask('{ allPosts(first: 1) { pageInfo { endCursor } } }');
  await expect(`{ allPosts(first: 1, after: "${pageInfo.endCursor}") { nodes { id } pageInfo { hasNextPage } } }`, {
    nodes: [{ id: 2 }],
    pageInfo: { hasNextPage: true },
  });
  await expect('mutation { publish(input: {post: 1}) { post { state } } }', { post: { state: 'PUBLIC' } });
  await expect('mutation { updatePostById(input: {id: 2, postPatch: {title: "Plan"}}) { post { title } } }', {
    post: { title: 'Plan' },
  });
  await expect('mutation { deletePostById(input: {id: 3}) { post { title } } }', { post: { title: 'Note 3' } });
  await expect('{ search(word: "Note") { nodes { id } } }', { nodes: [{ id: 1 }] });
  await expect('{ allDrafts { nodes { title } } }', { nodes: [{ title: 'Plan' }] });
  server.close();
  return 'introspection, relations, pagination, views, functions, mutations';
}
