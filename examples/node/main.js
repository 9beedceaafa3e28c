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

const call = (service, method, request) =>
  promisify(service[method]).call(service, request, { deadline: Date.now() + TIMEOUT_MILLIS });

/** Runs one statement, and returns its rows as arrays. Integers are strings, since they have 64 bits. */
async function query(text, ...values) {
  const parameters = values.map((value) => (value === null ? {} : { text: String(value) }));
  const { results } = await call(sql, 'execute', { sql: text, parameters });
  return results[0].rows.map((row) => row.values.map((value) => (value.kind ? value[value.kind] : null)));
}

try {
  const key = Buffer.from('example/node/greeting');
  await call(kv, 'put', { key, value: Buffer.from('hello') });
  const { found } = await call(kv, 'get', { key });
  console.log(`${found.key} = ${found.value}`);

  await query('CREATE TABLE IF NOT EXISTS example_cities (name text PRIMARY KEY, river text)');
  await query('INSERT INTO example_cities VALUES ($1, $2) ON CONFLICT DO NOTHING', 'Bern', 'Aare');
  for (const [name, river] of await query('SELECT name, river FROM example_cities ORDER BY 1')) {
    console.log(`${name} is on the ${river}`);
  }
  await query('INSERT INTO example_cities VALUES ($1, $2)', 'Bern', null).catch((error) =>
    console.log(grpc.status[error.code], error.metadata.get('halcyon-sqlstate')[0]),
  );
} finally {
  kv.close();
  sql.close();
}
