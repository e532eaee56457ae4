/** Of all masters one works through a long job. When it dies, another one goes on where it was. `node master.js SERVERS STEPS JOB_URL` */
import { Client } from '@corral/client';
import { SharedValue, Election } from '@corral/recipes';

const [connect = '', steps, jobUrl = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

/** For each step that is done, the fencing token of the master that did it. */
const done = new SharedValue<readonly number[]>(client, '/batch/done');

await new Election(client, '/batch/masters').run(async ({ fence, signal }) => {
  let state = (await done.get()) ?? [];
  while (state.length < Number(steps)) {
    await fetch(`${jobUrl}/${state.length + 1}`, { signal });
    // Rejected once another master leads.
    state = await done.update((before = []) => [...before, fence.token], { fence });
    console.log(`step ${state.length}`);
  }
});
await client.close();
