// A service calls itself by name with a body, and closes its connection twice.
// Sees (quick): 201 tea; closed
import { connect } from '@corral/sdk';
import { listen, name, see } from './kit.mjs';

const corral = await connect();
const server = await listen((request, response) => request.pipe(response.writeHead(201)));
await corral.register(name, server, { drainGraceMs: 0 });
const response = await corral.fetch(`http://${name}/orders`, { method: 'POST', body: 'tea' });
see(response.status, await response.text());
await Promise.all([corral.close(), corral.close()]);
server.close(() => see('closed')).closeAllConnections();
