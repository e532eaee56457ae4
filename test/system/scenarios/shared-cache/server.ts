/** Web servers that share what they have worked out. `node server.js SERVERS NAME PAGE...` */
import { Client } from '@corral/client';
import { SharedMap } from '@corral/recipes';

const [connect = '', name = '', ...pages] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

const cache = new SharedMap<string>(client, '/cache/pages');
await cache.ready();
console.log(`starts with ${cache.size} pages`);

for (const page of pages) if (!cache.has(page)) await cache.set(page, `rendered by ${name}`);
for await (const _change of cache.changes()) console.log(`has ${cache.size} pages`);
