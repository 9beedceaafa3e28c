// PostGraphile 5 derives a GraphQL API from whole rows of the catalog.
import { createServer } from 'node:http';
import pg from 'pg';
import { postgraphile } from 'postgraphile';
import { makePgService } from 'postgraphile/adaptors/pg';
import { grafserv } from 'postgraphile/grafserv/node';
import { PostGraphileAmberPreset } from 'postgraphile/presets/amber';
import { makeV4Preset } from 'postgraphile/presets/v4';
import { covered } from './covered.mjs';
import { exercise, forum } from './postgraphile-forum.mjs';

const pool = new pg.Pool();
await pool.query(forum);
const instance = postgraphile({
  // With the field names of version 4, both versions answer the same requests.
  extends: [PostGraphileAmberPreset, makeV4Preset({ ignoreRBAC: false })],
  pgServices: [makePgService({ pool, schemas: ['forum'] })],
});
await instance.getSchema();
const server = createServer();
await instance.createServ(grafserv).addTo(server);
covered('postgraphile', await exercise(server));
await instance.release();
await pool.end();
