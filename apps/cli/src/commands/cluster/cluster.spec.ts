import { TestEnsemble } from '@corral/client/testing';
import { Registry } from '@corral/registry';
import { afterEach, expect, it, jest } from '@jest/globals';
import { CLUSTER_PATH } from '../../cluster/cluster-store.js';
import { OperatorDirectory } from '../../cluster/operator/operator-directory.js';
import { hostOf } from '../../host/system-host.js';
import { runOn } from '../../internal.js';

afterEach(() => void jest.restoreAllMocks());

it('status names the host that cannot reach an instance, and still exits with 0', async () => {
  const ensemble = new TestEnsemble();
  const client = await ensemble.connect();
  const { platforms } = new Registry(client).layout;
  await ensemble.result(client.create(CLUSTER_PATH, '', { createParents: true }));
  for (const [name, unreachedInstances] of Object.entries({ 'a.shop': [], 'b.shop': ['web/1', 'web/2'] })) {
    const record = JSON.stringify({ name, version: '1', unreachedInstances });
    await ensemble.result(client.create(`${platforms}/${name[0]}`, record, { createParents: true }));
  }
  // The members are left out, because the command would ask each of them over a real socket.
  const cluster = { members: [], record: { invitations: [], clients: [], authority: { earlierCerts: [] } } } as never;
  const directory = OperatorDirectory.prototype;
  jest.spyOn(directory, 'readCluster').mockReturnValue(cluster);
  jest.spyOn(directory, 'update').mockResolvedValue();
  jest.spyOn(directory, 'connected').mockImplementation((run) => ensemble.result(run(client, cluster)));
  jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  const warnings = jest.spyOn(console, 'error').mockReturnValue();
  expect(await runOn(hostOf({}), ['cluster', 'status', 'shop'])).toBe(0);
  expect(warnings.mock.calls).toEqual([[expect.stringContaining('the platform at b.shop cannot reach web/1, web/2')]]);
});
