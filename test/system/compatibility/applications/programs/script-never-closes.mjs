// A script publishes and takes a lock, and relies on exiting by itself.
// Sees (quick): locked
import { connect } from '@corral/sdk';
import { name, publish, see } from './kit.mjs';

const corral = await connect();
await publish(corral, 'yaml', 'vat: 19');
await corral.lock(name, () => see('locked'));
