// PostGraphile 4 derives a GraphQL API from the catalog and its privilege functions.
import { createServer } from 'node:http';
import pg from 'pg';
import { postgraphile } from 'postgraphile';
import { covered } from '../covered.mjs';
import { exercise, forum } from '../postgraphile-forum.mjs';

const pool = new pg.Pool();
await pool.query(forum);
const handler = postgraphile(pool, 'forum', { ignoreRBAC: false, disableQueryLog: true });
covered('postgraphile', await exercise(createServer(handler)));
await pool.end();
