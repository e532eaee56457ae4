/** Loads a new index, and serves it as soon as all searchers have it. `node searcher.js SERVERS VERSION SEARCHERS LOAD_BALANCER_URL` */
import { Client } from '@corral/client';
import { DoubleBarrier } from '@corral/recipes';

const [connect = '', version = '', searchers, loadBalancerUrl = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });
const switchover = new DoubleBarrier(client, `/index/${version}`, Number(searchers));

await fetch(`${loadBalancerUrl}/loaded`);
await switchover.enter();
await fetch(`${loadBalancerUrl}/serving`);
await switchover.leave();
// All searchers serve the new index: the old one can be deleted.
await fetch(`${loadBalancerUrl}/cleaned`);
await client.close();
