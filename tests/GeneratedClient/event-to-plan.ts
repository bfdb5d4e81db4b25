// Announces an event, approves the plan that prepares for it, and reads every resource. Zod validates each request and response.
// It changes settings and moves data, so run it on a simulated cluster: node dist/event-to-plan.js
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { client } from "./client/client.gen.js";
import * as api from "./client/sdk.gen.js";
import { zProblem } from "./client/zod.gen.js";

client.setConfig({ baseUrl: process.env.SHARDCONSOLE_URL, auth: process.env.SHARDCONSOLE_KEY });

async function ok<T>(call: Promise<{ data?: T; error?: unknown }>): Promise<T> {
  const { data, error } = await call;
  assert(data !== undefined, JSON.stringify(error));
  return data;
}

async function until<T>(what: string, poll: () => Promise<T | false | undefined>): Promise<T> {
  for (const deadline = Date.now() + 300_000; Date.now() < deadline; await setTimeout(250)) {
    const result = await poll();
    if (result) return result;
  }
  throw new Error(`Timed out waiting for ${what}.`);
}

// No shard exceeds this threshold without the event.
await ok(api.saveSettings({ body: { planAfterForecast: false, comfortZone: 1 } }));
await until("a forecast", async () => (await ok(api.getCluster())).planningReactive === null);
const shards = await ok(api.listShards());
const threshold = 1.3 * Math.max(...shards.map((shard) => shard.peak ?? 0));
await ok(api.saveSettings({ body: { thresholdMillicores: threshold } }));
await ok(api.setLimits({ body: { retainSeconds: 0, nodeBytesPerSecond: 1e9, clusterBytesPerSecond: 1e9 } }));

// The event overloads the shard whose load is easiest to divide.
const { items: segments } = await ok(api.listSegments({ query: { limit: 1000 } }));
const [hot] = shards.map((shard) => {
  const own = segments.filter((segment) => segment.shard === shard.id);
  return { ...shard, own, largest: Math.max(...own.map((segment) => segment.scorePeak ?? 0)) / shard.peak! };
}).sort((a, b) => a.largest - b.largest);
const start = new Date(Date.parse((await ok(api.getCluster())).now) + 3 * 3_600_000);
const event = await ok(api.addEvent({
  body: {
    name: "Sale",
    rule: `once ${start.toISOString().slice(0, 16).replace("T", " ")}`,
    minutes: 20 * 60,
    scope: `segments ${hot.own.map((segment) => segment.id).join(",")}`,
    factor: 1.6 * threshold / hot.peak!,
  },
}));
await ok(api.runForecast());
await until("a predicted overload", async () => (await ok(api.listShards())).some((shard) => shard.id === hot.id && shard.crossesAt));

// A newer forecast can make a plan stale before it is approved.
const id = await until("an approved plan", async () => {
  const path = { id: (await ok(api.makePlan({ body: {} }))).id! };
  const { etag } = await ok(api.getPlan({ path }));
  const { data, error } = await api.schedulePlan({ path, headers: { "If-Match": etag }, body: { when: "now" } });
  if (error) console.log(zProblem.parse(error).detail);
  return data && path.id;
});
const plan = await until("the end of the plan", async () => {
  await ok(api.listMigrations());
  const detail = await ok(api.getPlan({ path: { id } }));
  return !["Approved", "Scheduled", "Running"].includes(detail.summary.state) && detail;
});
assert.equal(plan.summary.state, "Done", plan.summary.drift ?? undefined);
const moved = plan.moves.find(({ move }) => move.from === hot.id);
assert(moved, `The plan moved nothing from ${hot.id}.`);
assert.equal((await ok(api.getMap())).owners[moved.move.segment], moved.move.to);

const [node] = await ok(api.listNodes());
const ids: Record<string, unknown> = {
  plans: id, events: event.id, migrations: moved.migrationId, shards: hot.id, members: node.name, nodes: node.name,
};
type Operation = { operationId: string; parameters?: { name: string; in: string; required?: boolean; schema: { type: string } }[] };
const paths: Record<string, { get?: Operation }> = JSON.parse(readFileSync("openapi.json", "utf8")).paths;
for (const [route, { get }] of Object.entries(paths)) {
  if (!get) continue;
  const options: Record<string, Record<string, unknown>> = {};
  for (const parameter of get.parameters?.filter((p) => p.required) ?? []) {
    const value = ids[route.split("/")[3]] ?? 1;
    (options[parameter.in] ??= {})[parameter.name] = parameter.schema.type === "string" ? String(value) : Number(value);
  }
  console.log(`GET ${route}`);
  const { error } = await Reflect.get(api, get.operationId.replace(/^./, (first) => first.toLowerCase()))(options);
  assert(!error || [404, 409].includes(zProblem.parse(error).status), JSON.stringify(error));
}
console.log(`Finished plan ${id}`);
