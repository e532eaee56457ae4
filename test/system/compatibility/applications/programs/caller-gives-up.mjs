// A caller often gives up on a slow route of the only instance, whose other routes must stay callable.
// Sees: 200
import { connect } from '@corral/sdk';
import { listen, name, see } from './kit.mjs';

const corral = await connect();
const server = await listen((request, response) => request.url === '/slow' || response.end());
await corral.register(name, server, { drainGraceMs: 0 });
for (let count = 0; count < 10; count += 1)
  await corral.fetch(`http://${name}/slow`, { signal: globalThis.AbortSignal.timeout(100) }).catch(() => undefined);
see((await corral.fetch(`http://${name}/quick`)).status);
server.close().closeAllConnections();
await corral.close();
