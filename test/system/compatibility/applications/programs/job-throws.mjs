// A job throws, and its caller tries again.
// Sees: no ink; printed
import { connect } from '@corral/sdk';
import { cluster, name, see, sleep } from './kit.mjs';

const corral = await connect();
let callCount = 0;
const print = corral.job(name, () => ((callCount += 1) === 1 ? Promise.reject(new Error('no ink')) : 'printed'), {
  ...cluster,
  hasSchedule: false,
});
see(await print().catch(({ message }) => message));
await sleep(1000);
see(await print());
await corral.close();
