/** Writes the report of a night. cron starts it on every machine, and one of them does the work. `node report.js SERVERS NIGHT SALES_URL` */
import { Client } from '@corral/client';
import { Mutex } from '@corral/recipes';

const [connect = '', night = '', salesUrl = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

await new Mutex(client, '/locks/nightly-report').run(async ({ fence, signal }) => {
  // Another machine was faster.
  if ((await client.exists(`/reports/${night}`)) !== undefined) return;
  const sales = await fetch(`${salesUrl}/${process.pid}`, { signal });
  // Rejected if this process has stalled for so long that another one does the work.
  await client.create(`/reports/${night}`, await sales.text(), { fence, createParents: true });
  console.log('wrote the report');
});
await client.close();
