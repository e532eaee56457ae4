/** A service as the guide writes it, which calls `web`. */
import { connect } from '@corral/sdk';
import { once } from 'node:events';
import { createServer } from 'node:http';

const corral = await connect();
const server = createServer((_request, response) => void response.end());
await once(server.listen(0, '127.0.0.1'), 'listening');
await corral.register('shop', server);
await corral.fetch('http://web/');
setInterval(() => void corral.fetch('http://web/').then((answer) => answer.text(), String), 200).unref();
console.log('ready');
