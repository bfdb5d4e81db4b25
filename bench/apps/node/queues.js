import assert from 'node:assert/strict';
import { Queue, QueueEvents, Worker } from 'bullmq';
import { ioredis, together } from './support.js';

const delay = 50;
const kinds = { plain: {}, urgent: { priority: 1 }, delayed: { delay }, retried: { attempts: 2, backoff: 20 } };

export default {
  async bullmq({ tag, port, rounds }) {
    const options = async () => ({ connection: await ioredis(port), prefix: tag });
    const [runs, expected, errors] = [{}, {}, []];
    const work = async job => {
      runs[job.id] = (runs[job.id] ?? 0) + 1;
      if (job.name === 'retried' && job.attemptsMade === 0) throw new Error('the first attempt fails');
      return { n: job.data.n, early: job.name === 'delayed' && Date.now() < job.timestamp + delay };
    };
    const queue = new Queue('mail', await options());
    const events = new QueueEvents('mail', { ...await options(), lastEventId: '0' });
    const workers = await together(2, async () => new Worker('mail', work, { ...await options(), concurrency: 2 }));
    for (const part of [queue, events, ...workers]) part.on('error', error => errors.push(error.message));

    const count = await rounds(n => Promise.all(Object.entries(kinds).map(async ([kind, settings]) => {
      const job = await queue.add(kind, { n }, settings);
      expected[job.id] = settings.attempts ?? 1;
      assert.deepEqual(await job.waitUntilFinished(events, 30_000), { n, early: false });
    })));
    const jobs = count * Object.keys(kinds).length;
    assert.deepEqual(runs, expected);
    const states = await queue.getJobCounts('completed', 'failed', 'active', 'delayed');
    assert.deepEqual(states, { completed: jobs, failed: 0, active: 0, delayed: 0 });
    assert.deepEqual(errors, []);
    return `${jobs} jobs completed once each, ${count} of them delayed and ${count} retried`;
  },
};
