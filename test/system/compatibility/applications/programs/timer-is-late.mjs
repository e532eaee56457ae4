// Two replicas fire a job with a timer of their own, and one is busy when it is due.
// Sees: ran
import { connect } from '@corral/sdk';
import { once } from 'node:events';
import { setTimeout } from 'node:timers';
import { cluster, name, part, see, startPart } from './kit.mjs';

const corral = await connect();
const job = corral.job(name, () => see('ran'), { ...cluster, hasSchedule: true });
const other = part === undefined ? startPart('busy') : undefined;
if (other === undefined) process.send(Date.now() + 8000);
const [dueAtMs] = other === undefined ? [Date.now() + 8000] : await once(other, 'message');
if (other === undefined) {
  process.disconnect();
  setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2500), 7500);
}
setTimeout(() => job().then(() => corral.close()), dueAtMs - Date.now());
