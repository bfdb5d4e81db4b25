// node main.js SCENARIO PORT STOP_FILE. bench/Bench/Apps/ScenarioRun.cs describes the protocol.
import { existsSync, readFileSync } from 'node:fs';

const modules = {
  'connect-redis': 'sessions',
  'cache-manager': 'caches',
  'keyv-set-many': 'caches',
  'redlock': 'locks',
  'express-rate-limit': 'limiters',
  'rate-limiter-flexible': 'limiters',
  'socket-io-sharded': 'sockets',
  'socket-io-classic': 'sockets',
  'bullmq': 'queues',
};
const [name, port, stopFile] = process.argv.slice(2);

if (name === 'versions') {
  const manifest = folder => JSON.parse(readFileSync(new URL(`${folder}/package.json`, import.meta.url)));
  const libraries = Object.keys(manifest('.').dependencies).map(library => `${library} ${manifest(`node_modules/${library}`).version}`);
  console.log(`Node.js ${process.versions.node}, ${libraries.join(', ')}`);
} else {
  const { default: scenarios } = await import(`./${modules[name]}.js`);
  const rounds = async round => {
    let count = 0;
    while (!existsSync(stopFile)) {
      await round(++count);
      console.log('round');
    }
    return count;
  };
  console.log(`ok ${await scenarios[name]({ tag: `{${name}}`, port: Number(port), rounds })}`);
  process.exit(0);
}
