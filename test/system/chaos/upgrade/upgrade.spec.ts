/** The members of an ensemble are replaced by those of the next version one after the other, and back, while a client writes. */
import { cpSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { buildRelease } from '../../compatibility/build-release.js';
import { LAST_RELEASE } from '../../compatibility/releases.js';
import { ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { differences, dumpOf } from '../ensemble/compare-members.js';
import { Writer } from './writer.js';

const PORTS = { first: 21_500, last: 21_549 };

describeWith('an ensemble that is upgraded', [needsCorral], () => {
  let previous: string;
  let ensemble: ProcessEnsemble;
  let client: Client;

  beforeAll(async () => {
    previous = (await buildRelease(LAST_RELEASE, 'linked')).mainFile;
    ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'], ports: PORTS, mainFile: previous });
    const connect = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join();
    client = await Client.connect({ connect, sessionTimeoutMs: 40_000 });
  });

  afterAll(async () => {
    await client?.close();
    await ensemble?.stop();
  });

  /** Replaces the followers first and the leader last, as the guide says. */
  const replaceMembers = async (mainFile: string | undefined): Promise<void> => {
    ensemble.mainFile = mainFile;
    const leader = await ensemble.leader();
    for (const id of [...ensemble.ids.filter((each) => each !== leader), leader]) {
      await ensemble.stopMember(id);
      // A member that returns without data must not take part in the election.
      await ensemble.untilServing(ensemble.ids.filter((each) => each !== id));
      if (mainFile !== undefined) {
        // An earlier release may not read what a later one has stored, so a member goes back on a new directory.
        const data = ensemble.dataDirectory(id);
        renameSync(data, `${data}.old`);
        cpSync(join(`${data}.old`, 'myid'), join(data, 'myid'));
      }
      await ensemble.startMember(id);
    }
  };

  it.each(['the next version', 'the version before'])(
    'to %s keeps all sessions and every acknowledged write',
    async (to) => {
      const mark = await client.create('/session-', '', { mode: 'ephemeral-sequential' });
      const writer = new Writer(client);
      await replaceMembers(to === 'the next version' ? undefined : previous);
      await writer.stop();
      const [first, ...others] = await Promise.all(ensemble.clientPorts.map(dumpOf));
      expect([mark, ...writer.acknowledged].filter((path) => !first!.has(path))).toEqual([]);
      expect(writer.acknowledged.length).toBeGreaterThan(0);
      expect(others.flatMap((other) => differences(first!, other))).toEqual([]);
    },
  );
});
