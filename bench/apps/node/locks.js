import assert from 'node:assert/strict';
import Redlock from 'redlock';
import { ioredis, together } from './support.js';

export default {
  async redlock({ tag, port, rounds }) {
    const clients = await together(3, () => ioredis(port));
    const locks = clients.map(client => new Redlock([client], { retryCount: 2000, retryDelay: 10, retryJitter: 5 }));
    const count = await rounds(async n => {
      await together(3, async i => {
        const lock = await locks[i].acquire([`${tag}lock`], 60_000);
        const before = Number(await clients[i].get(`${tag}count`));
        const extended = await lock.extend(60_000);
        await clients[i].set(`${tag}count`, before + 1);
        await extended.release();
      });
      assert.equal(Number(await clients[0].get(`${tag}count`)), 3 * n);
    });
    return `${3 * count} updates under the lock, none lost`;
  },
};
