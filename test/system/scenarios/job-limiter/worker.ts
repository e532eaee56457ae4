/** Encodes videos from a queue, on all machines together three at once. `node worker.js SERVERS ENCODER_URL` */
import { Client } from '@corral/client';
import { Queue, Semaphore } from '@corral/recipes';

const [connect = '', encoderUrl = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

const videos = new Queue(client, '/videos');
const limit = new Semaphore(client, '/limits/encoding', { permits: 3 });

await videos.consume(async ({ data, signal: mine }) => {
  // The fourth video waits until one of the three is done, or its machine has died.
  await limit.run(
    async ({ signal: permitted }) => {
      console.log(`encodes ${data.toString()}`);
      await fetch(`${encoderUrl}/${data.toString()}`, { signal: AbortSignal.any([mine, permitted]) });
    },
    { signal: mine },
  );
});
