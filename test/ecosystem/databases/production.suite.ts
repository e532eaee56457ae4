/** A database that Debian's tools created, that agents adopt while it takes writes, and that an administrator keeps changing. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { describeWith } from '../../harness/requirements.js';
import { Prng } from '../../harness/prng.js';
import { Cluster } from './harness/cluster.js';
import type { Database } from './harness/databases.js';
import {
  ADMINISTRATOR_FAULT_NAMES,
  clearDivergedCopies,
  type FaultName,
  FULL_DISK,
  HUNG_DISK,
  survive,
} from './harness/faults.js';
import { audit } from './harness/judges.js';
import { whyNoSmallDisk } from './harness/small-disk.js';

/** The shortest session can expire without a fault when other suites share the cores. */
const SESSION_TIMEOUT_MS = 8000;

/** By default, the database meets every fault of an administrator except a hung disk. */
export function productionSuite(
  database: Database,
  faults: readonly FaultName[] = ADMINISTRATOR_FAULT_NAMES.filter((name) => name !== HUNG_DISK),
): void {
  describeWith(`PostgreSQL ${database.installation!.version} in production`, [database.whyMissing], () => {
    let cluster: Cluster;

    async function expectToSurvive(name: FaultName): Promise<void> {
      const prng = new Prng(ADMINISTRATOR_FAULT_NAMES.indexOf(name));
      const { lost, lostAtSubscriber, readiness } = await survive(cluster, name, () => prng.next());
      expect({ lost, lostAtSubscriber }).toEqual({ lost: [], lostAtSubscriber: [] });
      expect(readiness?.reasons ?? []).toEqual([]);
      clearDivergedCopies(cluster);
    }

    beforeAll(async () => {
      cluster = await Cluster.start({
        database,
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
        hasPaths: true,
        hasSmallDisks: true,
      });
    });

    afterAll(() => cluster?.stop());

    it('is adopted without a restart, a failed write or a lost unlogged row', () => {
      expect(cluster.adoption).toEqual({ failedWrites: 0, lostUnloggedRows: 0, wasRestarted: false });
    });

    it.each(faults.filter((name) => name !== FULL_DISK))('survives: %s', expectToSurvive);

    if (faults.includes(FULL_DISK))
      describeWith('on a disk of its own', [whyNoSmallDisk], () => {
        it(`survives: ${FULL_DISK}`, () => expectToSurvive(FULL_DISK));
      });

    it('is restored in full from its first backup, and keeps its layout and no unused slot', async () => {
      expect(await audit(cluster)).toEqual({ lostInRestore: [], slotsLeftBehind: [], damage: [] });
    });
  });
}
