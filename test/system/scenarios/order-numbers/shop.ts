/** Numbers its orders: no number is given twice, on any machine, before or after a crash. `node shop.js SERVERS` */
import { Client } from '@corral/client';
import { IdBlocks, IdGenerator } from '@corral/recipes';

const [connect = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

/** Short numbers for people: 1, 2, 3, … */
const orderNumbers = new IdBlocks(client, '/ids/orders', { blockSize: 100 });
/** Numbers in the order of time, as keys of a database. */
const keys = new IdGenerator(client, '/ids/keys');

for (;;) console.log(`${await orderNumbers.next()} ${await keys.next()}`);
