// A leader throws at first, because its database is not up yet.
// Sees: attempt 1; attempt 2
import { connect } from '@corral/sdk';
import { cluster, name, see, until } from './kit.mjs';

const corral = await connect();
let attempt = 0;
const relay = () => {
  see('attempt', (attempt += 1));
  if (attempt === 1) throw new Error('no database');
};
corral.lead(name, relay, cluster);
await until(() => attempt === 2);
await corral.close();
