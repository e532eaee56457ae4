/** Reads or rewrites a table of several files. Many may read at once; one rewrites it alone. `node query.js SERVERS read|rewrite DIRECTORY TIMES` */
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@corral/client';
import { ReadWriteLock } from '@corral/recipes';

const PARTS = ['part-1', 'part-2', 'part-3'];
const [connect = '', kind, directory = '', times] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });
const table = new ReadWriteLock(client, '/tables/sales');

for (let time = 0; time < Number(times); time += 1) {
  if (kind === 'read') {
    await table.read.run(async () => {
      const rows: string[] = [];
      for (const part of PARTS) {
        rows.push(readFileSync(`${directory}/${part}`, 'utf8'));
        await delay(2);
      }
      console.log(new Set(rows).size === 1 ? 'whole' : 'torn');
    });
  } else {
    await table.write.run(async () => {
      for (const part of PARTS) {
        writeFileSync(`${directory}/${part}`, `${process.pid} ${time}`);
        await delay(2);
      }
    });
  }
}
await client.close();
