/** A replica of `pricing` that calls its own service by name, and prints each failure and each change of what it sees. */
import { connect } from '@corral/sdk';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

const CALLS_PER_REPORT = 50;

const server = createServer((_request, response) => response.end(String(process.pid))).listen(0, '127.0.0.1');
await once(server, 'listening');
const corral = await connect();
const config = await corral.config<{ currency: string }>('shop/pricing');
await corral.register('pricing', server, { address: '127.0.0.1' });

for (let last = ''; ;) {
  const answers = new Set<string>();
  for (let count = 0; count < CALLS_PER_REPORT; count += 1) {
    await delay(20);
    try {
      answers.add(await (await corral.fetch('http://pricing/')).text());
    } catch (error) {
      console.log(`failed: ${String(error)}`);
    }
  }
  const report = `working with ${answers.size} instances on ${config.current.currency}`;
  if (report !== last) console.log(report);
  if (answers.size < 2 && last.includes('2 instances')) console.log('failed: a replica gets no calls');
  last = report;
}
