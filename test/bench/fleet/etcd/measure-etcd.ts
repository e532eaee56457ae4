/** Measures three members of etcd under the same fleet as Corral. */
import type { EtcdLeases, FleetStorm } from '../../options.js';
import type { LeaseTimes } from '../clients.js';
import { Fleet } from '../fleet.js';
import { measureSteadyState, measureStorms } from '../measure-fleet.js';
import type { Report } from '../measurement.js';
import { EtcdClients } from './clients.js';
import { EtcdCluster } from './cluster.js';

export interface EtcdRun {
  readonly program: string;
  readonly directory: string;
  readonly instances: number;
  readonly times: LeaseTimes;
  readonly leases: EtcdLeases;
  readonly progress: (line: string) => void;
  readonly report: Report;
}

export async function measureEtcd(run: EtcdRun, storms: readonly FleetStorm[]): Promise<void> {
  const cluster = await EtcdCluster.start(run.program, run.directory);
  const fleet = new Fleet(cluster, new EtcdClients(cluster, run.times, run.leases), run.instances);
  try {
    await fleet.build(run.progress);
    const steady = await measureSteadyState(fleet, undefined, run.report);
    await measureStorms(fleet, storms, steady, run.report);
  } finally {
    await Promise.all([fleet.close(), cluster.stop()]);
  }
}
