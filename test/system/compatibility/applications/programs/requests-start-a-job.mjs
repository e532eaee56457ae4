// Requests start a job, and a balancer sends them to two replicas in turn.
// Sees: ran; ran; ran; ran; ran; ran
import { connect } from '@corral/sdk';
import { cluster, name, see, sleep } from './kit.mjs';

const replicas = [await connect(), await connect()];
const jobs = replicas.map((corral) => corral.job(name, () => 'ran', { ...cluster, hasSchedule: false }));
await sleep(5000);
for (let count = 0; count < 6; count += 1) {
  see(await jobs[count % 2]());
  await sleep(1000);
}
await Promise.all(replicas.map((corral) => corral.close()));
