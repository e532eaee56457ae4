/** Apache and Corral members connect to each other by TLS, and an ensemble moves to TLS under load. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { Load } from '../../chaos/ensemble/load.js';
import { verdictOn } from '../../chaos/ensemble/verdict.js';
import { eventually } from '../../chaos/support/eventually.js';
import { Authority, needsOpenssl } from '../client/certificates.js';
import { type ServerKind, ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

const PORTS = { first: 22_300, last: 22_499 };

describeWith('an ensemble with TLS between its members', [needsApache, needsCorral, needsOpenssl], () => {
  let home = '';
  let stores: string[] = [];
  let ensemble: ProcessEnsemble | undefined;
  let load: Load | undefined;

  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), 'corral-quorum-tls-'));
    const authority = new Authority(join(home, 'ca'));
    const { key, cert } = authority.issue('IP:127.0.0.1');
    writeFileSync(join(home, 'member.pem'), key + cert);
    writeFileSync(join(home, 'ca.pem'), authority.cert);
    stores = [
      `ssl.quorum.keyStore.location=${join(home, 'member.pem')}`,
      `ssl.quorum.trustStore.location=${join(home, 'ca.pem')}`,
    ];
  });

  afterEach(async () => {
    await load?.stop();
    await ensemble?.stop();
    load = undefined;
    ensemble = undefined;
  });

  afterAll(() => {
    rmSync(home, { recursive: true, force: true });
  });

  /** The member with the largest number leads. */
  it.each<readonly ServerKind[]>([
    ['corral', 'apache', 'corral'],
    ['apache', 'corral', 'apache'],
  ])('of %s, %s and %s replicates, and takes a lost leader back', async (...kinds) => {
    ensemble = await ProcessEnsemble.start({ kinds, ports: PORTS, configLines: ['sslQuorum=true', ...stores] });
    const { clientPorts } = ensemble;
    load = await Load.start(
      clientPorts,
      4,
      clientPorts.filter((_, at) => kinds[at] === 'apache'),
    );
    const { writes } = load.told;
    await eventually('writes are answered', () => writes.length > 100);
    const leader = await ensemble.leader();
    await ensemble.stopMember(leader, 'SIGKILL');
    const before = writes.length;
    await eventually('writes are answered again', () => writes.length > before + 100, 30_000);
    await ensemble.startMember(leader);
    await load.stop();
    await ensemble.untilServing();
    expect(await verdictOn(load.told, clientPorts)).toEqual([]);
  });

  it('goes from plain connections to TLS one member at a time under load, with a member of Apache', async () => {
    ensemble = await ProcessEnsemble.start({ kinds: ['apache', 'corral', 'corral'], ports: PORTS });
    const { clientPorts } = ensemble;
    load = await Load.start(clientPorts, 4, clientPorts.slice(0, 1));
    const { writes } = load.told;
    for (const step of [['portUnification=true'], ['sslQuorum=true', 'portUnification=true'], ['sslQuorum=true']]) {
      ensemble.configLines = [...stores, ...step];
      for (const id of ensemble.ids) {
        await ensemble.stopMember(id);
        const before = writes.length;
        await ensemble.startMember(id);
        await eventually('writes go on', () => writes.length > before + 50, 30_000);
      }
    }
    await load.stop();
    await ensemble.untilServing();
    // A follower of Apache's 3.8.0 can miss transactions when its leader stops under load (ZOOKEEPER-4712, ZOOKEEPER-4785).
    expect(await verdictOn(load.told, clientPorts.slice(1))).toEqual([]);
  }, 360_000);
});
