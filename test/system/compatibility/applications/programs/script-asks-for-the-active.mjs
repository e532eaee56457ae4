// A script asks for the active more than once, and never closes its connection.
// Sees (quick): undefined; undefined; undefined
import { connect } from '@corral/sdk';
import { name, see } from './kit.mjs';

const corral = await connect();
for (let count = 0; count < 3; count += 1) see(String(await corral.activeOf(name)));
