/** Says that its host is up, and which others are. `node agent.js SERVERS HOST` */
import { Client } from '@corral/client';
import { Group } from '@corral/recipes';

const [connect = '', host = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

const hosts = new Group(client, '/hosts');
await hosts.join(host);
for await (const up of hosts.watch()) console.log([...up.keys()].sort().join(' '));
