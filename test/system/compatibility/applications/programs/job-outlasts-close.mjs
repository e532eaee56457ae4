// A worker closes while its job runs.
// Sees: finished; closed
import { connect } from '@corral/sdk';
import { cluster, name, see, sleep } from './kit.mjs';

const corral = await connect();
await new Promise(
  (begun) =>
    void corral.job(name, () => (begun(), sleep(7000).then(() => see('finished'))), {
      ...cluster,
      hasSchedule: true,
    })(),
);
await corral.close();
see('closed');
