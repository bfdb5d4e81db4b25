import assert from 'node:assert/strict';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { RedisStore } from 'rate-limit-redis';
import { RateLimiterRedis, RateLimiterRes } from 'rate-limiter-flexible';
import { ioredis, listen, nodeRedis, range, together } from './support.js';

const [burst, admitted] = [8, 5];

/** Sends bursts against one counter. Each round raises the limit, so that it admits a part of the burst. */
async function countExactly(rounds, hit) {
  const count = await rounds(async n => {
    const before = burst * (n - 1);
    const results = await together(burst, i => hit(i % 2, before + admitted));
    assert.deepEqual(results.sort((a, b) => a.used - b.used), range(burst).map(i => ({ used: before + i + 1, allowed: i < admitted })));
  });
  return `exactly ${admitted * count} of ${burst * count} requests admitted`;
}

export default {
  async 'express-rate-limit'({ port, rounds }) {
    const servers = await together(2, async () => {
      const cluster = await nodeRedis(port);
      const store = new RedisStore({ sendCommandCluster: ({ key, isReadOnly, command }) => cluster.sendCommand(key, isReadOnly, command) });
      const report = status => (request, response) => response.status(status).json(request.rateLimit.used);
      const limiter = rateLimit({ store, windowMs: 3_600_000, limit: request => Number(request.query.limit), handler: report(429) });
      return listen(express().use(limiter).get('/', report(200)));
    });
    return countExactly(rounds, async (server, limit) => {
      const response = await fetch(`${servers[server].url}/?limit=${limit}`);
      return { used: await response.json(), allowed: response.ok };
    });
  },

  async 'rate-limiter-flexible'({ port, rounds }) {
    const limiters = await together(2, async () => new RateLimiterRedis({ storeClient: await ioredis(port), points: 1, duration: 3600 }));
    return countExactly(rounds, async (server, limit) => {
      limiters[server].points = limit;
      try {
        return { used: (await limiters[server].consume('user')).consumedPoints, allowed: true };
      } catch (refusal) {
        if (!(refusal instanceof RateLimiterRes)) throw refusal;
        return { used: refusal.consumedPoints, allowed: false };
      }
    });
  },
};
