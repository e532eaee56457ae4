import { afterEach, expect, it } from '@jest/globals';
import { Load } from '../../chaos/ensemble/load.js';
import { verdictOn } from '../../chaos/ensemble/verdict.js';
import { eventually } from '../../chaos/support/eventually.js';
import { ProcessEnsemble, type ServerKind } from '../../../harness/index.js';

const PORTS = { first: 22_500, last: 22_699 };

/** Kills the leader of each composition under load. The member with the largest number leads when all histories are the same. */
export function leaderLossSuite(compositions: readonly (readonly ServerKind[])[]): void {
  let ensemble: ProcessEnsemble | undefined;
  let load: Load | undefined;

  afterEach(async () => {
    await load?.stop();
    await ensemble?.stop();
    load = undefined;
    ensemble = undefined;
  });

  it.each(compositions)(
    'of %s, %s and %s replicates, survives the loss of its leader, and takes the lost member back',
    async (...kinds) => {
      ensemble = await ProcessEnsemble.start({ kinds, ports: PORTS });
      const { clientPorts } = ensemble;
      const apachePorts = clientPorts.filter((_, at) => kinds[at] === 'apache');
      load = await Load.start(clientPorts, 6, apachePorts);
      const { told } = load;
      await eventually('writes are answered', () => told.writes.length > 200);
      const leader = await ensemble.leader();
      await ensemble.stopMember(leader, 'SIGKILL');
      const before = told.writes.length;
      await eventually('writes are answered again', () => told.writes.length > before + 200, 30_000);
      await ensemble.startMember(leader);
      const back = told.writes.length;
      await eventually('writes go on', () => told.writes.length > back + 100, 30_000);
      await load.stop();
      await ensemble.untilServing();
      expect(await verdictOn(told, ensemble.clientPorts)).toEqual([]);
    },
  );
}
