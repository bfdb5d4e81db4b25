import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createAdapter, createShardedAdapter } from '@socket.io/redis-adapter';
import { Server } from 'socket.io';
import { io as connect } from 'socket.io-client';
import { ioredis, listen, nodeRedis, together } from './support.js';

/** Two servers with one user each. In every round, each server sends a message to the other's user. */
async function chat(rounds, adapter, { lossy }) {
  const sides = await together(2, async i => {
    const { server, url } = await listen();
    const io = new Server(server, { adapter: await adapter() }).on('connection', socket => socket.join(`room${i}`));
    const user = connect(url, { transports: ['websocket'] });
    const received = [];
    user.on('news', id => received.push(id));
    await once(user, 'connect');
    return { io, user, received };
  });
  let sent = 0;
  const deliver = (from, waitMs) => new Promise(resolve => {
    const [id, { user }] = [++sent, sides[1 - from]];
    const end = arrived => { clearTimeout(timer); user.off('news', listener); resolve(arrived); };
    const listener = news => news === id && end(true);
    const timer = setTimeout(end, waitMs, false);
    user.on('news', listener);
    sides[from].io.to(`room${1 - from}`).emit('news', id);
  });
  const deliverEventually = async from => {
    for (let attempt = 1; !await deliver(from, 500); attempt++) assert.ok(attempt < 40, 'messages no longer arrive');
  };

  // The adapters subscribe in the background.
  await together(2, deliverEventually);
  const arrivals = () => sides.flatMap(side => side.received);
  const missed = sent - arrivals().length;
  const deliverAtOnce = async from => assert.ok(await deliver(from, 20_000), 'a message was lost');
  await rounds(() => together(2, lossy ? deliverEventually : deliverAtOnce));
  assert.equal((await sides[0].io.fetchSockets()).length, 2);
  assert.equal(new Set(arrivals()).size, arrivals().length, 'a message arrived twice');
  const lost = Math.max(0, sent - missed - arrivals().length);
  return `${arrivals().length} messages crossed servers, none twice; ${lost} lost`;
}

export default {
  // A message is lost when it is published between a slot's move and the client's new subscription.
  'socket-io-sharded': ({ tag, port, rounds }) =>
    chat(rounds, async () => createShardedAdapter(await nodeRedis(port), await nodeRedis(port), { channelPrefix: tag }), { lossy: true }),

  'socket-io-classic': ({ tag, port, rounds }) =>
    chat(rounds, async () => createAdapter(await ioredis(port), await ioredis(port), { key: tag }), { lossy: false }),
};
