import assert from 'node:assert/strict';
import KeyvRedis, { createCluster } from '@keyv/redis';
import { createCache } from 'cache-manager';
import { Keyv } from 'keyv';
import { range } from './support.js';

const hour = 3_600_000;

function keyv(port) {
  const cluster = createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${port}` }] });
  return new Keyv({ store: new KeyvRedis(cluster) });
}

export default {
  async 'cache-manager'({ port, rounds }) {
    const cache = createCache({ stores: [keyv(port)] });
    let computed = 0;
    const count = await rounds(async n => {
      assert.equal(await cache.wrap('report', () => ++computed, hour), 1);
      await cache.set('latest', { n }, hour);
      assert.deepEqual(await cache.get('latest'), { n });
    });
    return `a value was computed once for ${count} reads`;
  },

  async 'keyv-set-many'({ tag, port, rounds }) {
    const store = keyv(port);
    const keys = range(4).map(i => `${tag}${i}`);
    const read = () => Promise.all(keys.map(key => store.get(key)));
    let [errors, repeated] = [[], 0];
    store.on('error', error => errors.push(error));
    for (const key of keys) await store.set(key, 0);
    const count = await rounds(async n => {
      // Keyv sends its transaction to one node and follows no redirect. The reads refresh its slot map.
      for (let attempt = 1; ; attempt++, repeated++) {
        errors = [];
        await store.setMany(keys.map(key => ({ key, value: n, ttl: hour })));
        const [error] = errors;
        assert.deepEqual(await read(), keys.map(() => error ? n - 1 : n));
        if (!error) break;
        if (attempt === 5 || !error.message.startsWith('MOVED')) throw error;
      }
    });
    return `${count} batches were atomic; ${repeated} were repeated after MOVED`;
  },
};
