import assert from 'node:assert/strict';
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import { listen, nodeRedis, together } from './support.js';

export default {
  async 'connect-redis'({ port, rounds }) {
    const servers = await together(2, async () => {
      const store = new RedisStore({ client: await nodeRedis(port) });
      return listen(express()
        .use(session({ store, secret: 'bench', resave: false, saveUninitialized: false }))
        .get('/', (request, response) => response.json(request.session.views = (request.session.views ?? 0) + 1)));
    });
    const cookies = [];
    const count = await rounds(n => together(3, async user => {
      const response = await fetch(servers[n % 2].url, { headers: { cookie: cookies[user] ?? '' } });
      cookies[user] ??= response.headers.get('set-cookie').split(';')[0];
      assert.equal(await response.json(), n);
    }));
    return `3 sessions counted ${count} views each on two servers`;
  },
};
