/** Runs the jobs of its shards, in their order, while workers are replaced by a new version. `node worker.js SERVERS ID JOB_URL` */
import { Client } from '@corral/client';
import { ShardWorker } from '@corral/sharding';

const [connect = '', id = '', jobUrl = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });
const worker = new ShardWorker(client, 'jobs', { id });
process.once('SIGTERM', () => void worker.stop());

await worker.serve(async ({ fence, shard, signal }) => {
  for await (const jobs of client.watchChildren(`/jobs/${shard}`, { signal })) {
    for (const job of jobs?.children ?? []) {
      const path = `/jobs/${shard}/${job}`;
      // The list may be older than the last job.
      if ((await client.exists(path)) === undefined) continue;
      // The job under way ends before another worker can have the shard.
      if (signal.aborted) return;
      await fetch(`${jobUrl}/${job}/${fence.token}`);
      // After a lost session this fails, and the next owner runs the job again, at a higher epoch.
      await client.delete(path, { fence });
    }
  }
});
await client.close();
