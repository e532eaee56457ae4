/** One of two name nodes that share a log of edits on a disk, of which one may write. `node namenode.js SERVERS ID LOG_FILE` */
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@corral/client';
import { FailoverGroup } from '@corral/failover';

const [connect = '', id = '', logFile = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

const group = new FailoverGroup(client, 'namenode', {
  id,
  // The disk knows no fencing tokens, so the old active must be dead before the next one writes. On another machine, ssh does this.
  address: String(process.pid),
  fence: ({ address }) => kill(Number(address)),
});

await group.run(async ({ signal }) => {
  let edit = readFileSync(logFile, 'utf8').split('\n').length;
  while (!signal.aborted) {
    appendFileSync(logFile, `${edit} ${id}\n`);
    edit += 1;
    await delay(5);
  }
});

async function kill(pid: number): Promise<void> {
  try {
    for (;;) {
      process.kill(pid, 'SIGKILL');
      await delay(10);
    }
  } catch (error) {
    // It has ended.
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
