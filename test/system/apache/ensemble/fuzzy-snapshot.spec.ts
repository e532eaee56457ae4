/** An Apache leader keeps applying writes while it sends a snapshot, and then sends those writes again. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { RawClient } from '../../chaos/client/raw-client.js';
import { closeSession, create, CreateMode, ErrorCode, multi, remove, setData } from '../../chaos/client/requests.js';
import { differences, dumpOf } from '../../chaos/ensemble/compare-members.js';
import { ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

const FOLDERS = Array.from({ length: 20 }, (_, at) => `/folder-${at}`);
const DATA = Buffer.alloc(1000);

/** Makes the tree so large that writes commit while the snapshot is being sent. */
async function fill(port: number) {
  const client = await RawClient.connect({ port });
  for (const folder of FOLDERS) {
    const children = Array.from({ length: 400 }, (_, at) => create(`${folder}/${at}`, DATA));
    expect((await client.request(multi([create(folder, DATA), ...children]))).error).toBe(ErrorCode.ok);
  }
  client.destroy();
}

/** Creates, changes and deletes znodes all over the tree, and closes sessions that own some. */
async function churn(port: number, signal: AbortSignal) {
  for (let round = 0; !signal.aborted; round += 1) {
    const client = await RawClient.connect({ port });
    const requests = FOLDERS.flatMap((folder) => [
      create(`${folder}/${port}-${round}`, DATA),
      create(`${folder}/${port}-owned`, DATA, CreateMode.ephemeral),
      setData(`${folder}/${port}-${round - 1}`, Buffer.from('changed'), -1),
      remove(`${folder}/${port}-${round - 2}`, -1),
    ]);
    await Promise.all([...requests, closeSession()].map((request) => client.request(request)));
    client.destroy();
  }
}

describeWith('a member that gets a snapshot from a busy Apache leader', [needsApache, needsCorral], () => {
  let ensemble: ProcessEnsemble | undefined;

  afterEach(() => ensemble?.stop());

  it('ends up with the same tree', async () => {
    ensemble = await ProcessEnsemble.start({
      kinds: ['corral', 'apache', 'apache'],
      ports: { first: 22_500, last: 22_699 },
    });
    await ensemble.stopMember(1);
    const leaderPort = ensemble.clientPort(await ensemble.untilServing([2, 3]));
    await fill(leaderPort);
    for (const name of ['corral', 'version-2']) rmSync(join(ensemble.dataDirectory(1), name), { recursive: true });

    const end = new AbortController();
    const writers = Promise.all(ensemble.clientPorts.slice(1).map((port) => churn(port, end.signal)));
    await ensemble.startMember(1).finally(() => end.abort());
    await writers;

    expect(ensemble.log(1)).toContain('installed snapshot from leader');
    expect(ensemble.log(1)).not.toContain('broke the protocol');
    expect(differences(await dumpOf(ensemble.clientPort(1)), await dumpOf(leaderPort))).toEqual([]);
  });
});
