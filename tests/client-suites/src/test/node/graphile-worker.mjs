// Graphile Worker, a queue that lives in the database: its migrations lock tables and alter a
// composite type, its functions take arrays of that type, its workers listen and skip locked rows.
import assert from 'node:assert/strict';
import { Logger, makeWorkerUtils, run } from 'graphile-worker';
import { covered } from './covered.mjs';

const errors = [];
const logger = new Logger(() => (level, message) => level === 'error' && errors.push(message));
const numbers = [...Array(12).keys()];

const utils = await makeWorkerUtils({ logger });
await utils.migrate();
for (const n of numbers.slice(0, 6)) {
  await utils.addJob('note', { n }, n % 2 ? { queueName: 'in turn' } : { jobKey: `key ${n}` });
}
await utils.addJob('note', { n: 0 }, { jobKey: 'key 0' });
await utils.addJobs(numbers.slice(6).map((n) => ({ identifier: 'note', payload: { n } })));

const done = [];
let finish;
const finished = new Promise((resolve) => (finish = resolve));
const note = ({ n }) => void (done.push(n) === numbers.length && finish());
const runner = await run({ logger, concurrency: 3, noHandleSignals: true, taskList: { note } });
await finished;
await runner.stop();
await utils.release();

assert.deepEqual(done.sort((a, b) => a - b), numbers);
assert.deepEqual(errors, []);
covered('graphile-worker', 'its migrations, and twelve jobs that are done once each');
