// pg-boss, a queue in partitioned tables: its functions create and attach partitions, its workers
// skip locked rows, and a failed job is deleted and inserted again by one statement.
import assert from 'node:assert/strict';
import { PgBoss } from 'pg-boss';
import { covered } from './covered.mjs';

// Nothing is to depend on timers: maintenance is called below.
const boss = new PgBoss({ supervise: false, schedule: false, connectionTimeoutMillis: 300_000 });
const errors = [];
boss.on('error', (error) => errors.push(error));
await boss.start();

await boss.createQueue('dead');
await boss.createQueue('mail', { retryLimit: 1, deadLetter: 'dead' });
await boss.createQueue('reports', { partition: true, policy: 'short' });
const stateOf = async (queue, id) => (await boss.findJobs(queue, { id }))[0].state;

const failing = await boss.send('mail', { to: 'nobody' });
for (const state of ['retry', 'failed']) {
  assert.equal((await boss.fetch('mail'))[0].id, failing);
  await boss.fail('mail', failing, { reason: 'no such address' });
  assert.equal(await stateOf('mail', failing), state);
}
assert.deepEqual((await boss.fetch('dead'))[0].data, { to: 'nobody' });

const report = await boss.send('reports', { year: 2026 });
assert.equal(await boss.send('reports', { year: 2027 }), null);
await boss.cancel('reports', report);
assert.deepEqual(await boss.fetch('reports'), []);
await boss.resume('reports', report);
assert.equal((await boss.fetch('reports'))[0].id, report);
await boss.complete('reports', report);
assert.equal(await stateOf('reports', report), 'completed');

const numbers = [...Array(12).keys()];
await boss.insert('mail', numbers.map((n) => ({ data: { n } })));
const done = [];
const finished = Promise.withResolvers();
boss.on('error', finished.reject);
await boss.work('mail', { batchSize: 3, localConcurrency: 2, pollingIntervalSeconds: 0.5 }, async (jobs) => {
  if (done.push(...jobs.map((job) => job.data.n)) >= numbers.length) finished.resolve();
});
await finished.promise;
await boss.offWork('mail', { wait: true });
assert.deepEqual(done.sort((a, b) => a - b), numbers);
const jobs = await boss.findJobs('mail');
assert.equal(jobs.filter((job) => job.state === 'completed').length, numbers.length);

await boss.schedule('mail', '0 3 29 2 *');
assert.equal((await boss.getSchedules('mail')).length, 1);
await boss.supervise();
assert.equal((await boss.getQueue('dead')).activeCount, 1);
await boss.deleteQueue('reports');
assert.equal(await boss.getQueue('reports'), null);

await boss.stop();
assert.deepEqual(errors, []);
covered('pg-boss', 'installation, partitioned queues, workers, retries, dead letters, maintenance');
