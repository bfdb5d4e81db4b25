// node overload.js KIND PORT STOP_FILE NAME...: each name is a busy tenant, beside light traffic on untagged keys.
// It prints "ready" when the load runs. Once the stop file exists, it checks its totals and prints "ok" with a summary.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import KeyvRedis, { createCluster } from '@keyv/redis';
import { Queue, Worker } from 'bullmq';
import { createCache } from 'cache-manager';
import { RedisStore } from 'connect-redis';
import { Keyv } from 'keyv';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { ioredis, nodeRedis, range } from './support.js';

const [kind, portText, stopFile, ...names] = process.argv.slice(2);
const port = Number(portText);
const hour = 3_600_000;
const random = count => Math.floor(Math.random() * count);

/** Starts an action at random times, at a mean rate per second, until the stop file exists. Returns how often. */
async function paced(rate, action) {
  const running = new Set();
  let count = 0;
  for (let due = performance.now(); count % 50 > 0 || !existsSync(stopFile); count++) {
    due -= 1000 * Math.log(1 - Math.random()) / rate;
    if (due > performance.now()) await sleep(due - performance.now());
    const call = action(count).then(() => running.delete(call));
    running.add(call);
  }
  await Promise.all(running);
  return count;
}

// Each runs one tenant, and returns the number of its operations.
const tenants = {
  async queue(name) {
    const options = async () => ({ connection: await ioredis(port), prefix: name });
    const runs = new Map();
    const queue = new Queue('mail', await options());
    const worker = new Worker('mail', async job => { runs.set(job.data.n, (runs.get(job.data.n) ?? 0) + 1); },
      { ...await options(), concurrency: 4, removeOnComplete: { count: 100 } });
    worker.on('error', error => console.log(`worker: ${error.message}`));
    const jobs = await paced(60, n => queue.add('send', { n }));
    for (let wait = 0; runs.size < jobs && wait < 600; wait++) await sleep(100);
    assert.deepEqual([runs.size, [...runs.values()].filter(count => count > 1).length], [jobs, 0]);
    return jobs;
  },

  async limiter(name) {
    const limiter = new RateLimiterRedis({ storeClient: await ioredis(port), keyPrefix: '', points: 1e9, duration: 3600 });
    const requests = await paced(300, () => limiter.consume(name));
    assert.equal((await limiter.get(name)).consumedPoints, requests);
    return requests;
  },

  async sessions(name) {
    const store = new RedisStore({ client: await nodeRedis(port), prefix: `${name}:` });
    for (const user of range(200)) await store.set(`${user}`, { user, cookie: {} });
    return paced(150, async () => {
      const user = random(200);
      const session = await store.get(`${user}`);
      assert.equal(session.user, user);
      await store.touch(`${user}`, session);
    });
  },

  async cache(name) {
    const store = new KeyvRedis(createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${port}` }] }));
    const cache = createCache({ stores: [new Keyv({ store })] });
    await cache.set(name, 'x'.repeat(500), hour);
    return paced(300, async () => assert.equal((await cache.get(name)).length, 500));
  },
};

async function background() {
  const cluster = await ioredis(port);
  for (const page of range(2000)) await cluster.set(`page:${page}`, 'x'.repeat(50 + random(500)));
  console.log('ready');
  return paced(100, () => cluster.get(`page:${random(2000)}`));
}

const [, ...counts] = await Promise.all([background(), ...names.map(tenants[kind])]);
console.log(`ok ${counts.reduce((sum, count) => sum + count)} operations, none lost or repeated`);
process.exit(0);
