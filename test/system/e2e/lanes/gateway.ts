/** A service of the SDK that passes each request to `orders`. It calls from the last event of the body, which comes from the connection. */
import { connect } from '@corral/sdk';
import { createServer } from 'node:http';

const corral = await connect();
const server = createServer((request, response) => {
  request.resume().on('end', () => {
    corral
      .fetch(`http://orders${request.url}`)
      .then((answer) => answer.text())
      .catch(String)
      .then((text) => response.end(text), console.error);
  });
});
process.once('SIGTERM', () => void corral.close().then(() => process.exit()));
await corral.register('gateway', server.listen(Number(process.env['PORT']), '127.0.0.1'));
