import { once } from 'node:events';
import { createServer } from 'node:http';

const host = '127.0.0.1';

export async function nodeRedis(port) {
  const { createCluster } = await import('redis');
  return createCluster({ rootNodes: [{ url: `redis://${host}:${port}` }] }).connect();
}

export async function ioredis(port) {
  const { Cluster } = await import('ioredis');
  const cluster = new Cluster([{ host, port }]);
  await once(cluster, 'ready');
  return cluster;
}

export async function listen(handler) {
  const server = createServer(handler).listen(0, host);
  await once(server, 'listening');
  return { server, url: `http://${host}:${server.address().port}` };
}

export const range = (count, first = 0) => Array.from({ length: count }, (_, i) => first + i);

/** Runs an action several times concurrently. */
export const together = (count, action) => Promise.all(range(count).map(action));
