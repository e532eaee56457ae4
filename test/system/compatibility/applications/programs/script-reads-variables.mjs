// A script gets its variables from a preload, and exits by itself.
// Sees: hello; exit 0
import { connect } from '@corral/sdk';
import { once } from 'node:events';
import { name, part, publish, see, startPart } from './kit.mjs';

if (part === undefined) {
  await publish(await connect(), 'env', 'GREETING=hello');
  const options = { execArgv: ['--import', '@corral/sdk/env'], env: { CORRAL_CONFIG: `shop/${name}` } };
  see('exit', (await once(startPart('script', options), 'exit'))[0]);
} else see(process.env.GREETING);
