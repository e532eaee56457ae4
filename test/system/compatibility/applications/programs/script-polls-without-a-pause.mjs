// A script waits for an active in a loop without a pause.
// Sees: late is active
import { connect } from '@corral/sdk';
import { setTimeout } from 'node:timers';
import { name, see } from './kit.mjs';

const [corral, primary] = [await connect(), await connect({ processName: 'late' })];
setTimeout(() => primary.runWhileActive(name, () => undefined), 1000);
while ((await corral.activeOf(name)) === undefined);
see((await corral.activeOf(name)).id, 'is active');
await Promise.all([corral.close(), primary.close()]);
