/** A service that answers each request with the answer of `pricing`. It runs on the SDK of the build that its argument names. */
import type * as Sdk from '@corral/sdk';
import { createServer } from 'node:http';

const [sdk, name, port] = process.argv.slice(2) as [string, string, string];
const corral = await ((await import(sdk)) as typeof Sdk).connect();
await corral.config('shop/orders');
const server = createServer((_request, response) => {
  if (name === 'pricing') return void response.end('tea');
  void corral.fetch('http://pricing/').then(async (answer) => response.end(await answer.text()));
});
await corral.register(name, server.listen(Number(port), '127.0.0.1'));
console.log('started');
