// Key-value operations and SQL over gRPC, with stubs loaded from Halcyon's .proto files.
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import protoLoader from '@grpc/proto-loader';

const TIMEOUT_MILLIS = 30_000;

// Where the files are in a distribution, and in a source tree.
const includeDirs = ['../../proto', '../../proto/src/main/proto'].map((path) =>
  fileURLToPath(new URL(path, import.meta.url)),
);
const definitions = protoLoader.loadSync(['halcyon/v1/kv.proto', 'halcyon/v1/sql.proto'], {
  includeDirs,
  longs: String, // timestamps need all 64 bits
  defaults: true,
  oneofs: true,
});
const { Kv, Sql } = grpc.loadPackageDefinition(definitions).halcyon.v1;

const [router] = (process.env.HALCYON_ROUTER ?? '127.0.0.1:7400').split(',');
const kv = new Kv(router, grpc.credentials.createInsecure());
const sql = new Sql(router, grpc.credentials.createInsecure());

const withDeadline = () => ({ deadline: Date.now() + TIMEOUT_MILLIS });
const call = (method, request) => promisify(kv[method]).call(kv, request, withDeadline());

/** Runs one statement in a session of its own. Returns the rows as arrays of strings and nulls. */
async function query(text, ...values) {
  const session = sql.session(withDeadline());
  const parameters = values.map((value) => ({ text: String(value) }));
  session.write({ id: 1, open: {} });
  session.write({ id: 2, execute: { sql: text, parameters, asText: true } });
  session.end();

  const rows = [];
  let answered = false;
  for await (const response of session) {
    if (response.kind === 'rows') {
      // Rows arrive column by column, with one bit per row for NULL.
      const { count, columns } = response.rows;
      for (let i = 0; i < count; i++) {
        const isNull = (column) => column.nulls[i >> 3] & (1 << (i & 7));
        rows.push(columns.map((column) => (isNull(column) ? null : column.texts.values[i])));
      }
    } else if (response.kind === 'end') {
      const { error } = response.end;
      if (error) throw new Error(`${error.code}: ${error.message}`);
      answered = response.id === '2';
    }
  }
  if (!answered) throw new Error('the router shut down before it ran the statement');
  return rows;
}

try {
  const key = Buffer.from('example/node/greeting');
  await call('put', { key, value: Buffer.from('hello') });
  const { found } = await call('get', { key });
  console.log(`${found.key} = ${found.value}`);

  await query('CREATE TABLE IF NOT EXISTS example_cities (name text PRIMARY KEY, river text)');
  await query('INSERT INTO example_cities VALUES ($1, $2) ON CONFLICT DO NOTHING', 'Bern', 'Aare');
  for (const [name, river] of await query('SELECT name, river FROM example_cities ORDER BY 1')) {
    console.log(`${name} is on the ${river}`);
  }
} finally {
  kv.close();
  sql.close();
}
