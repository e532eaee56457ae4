/** The resolver of the operating system finds services by DNS, from another host. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../harness/until.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { CORRAL } from './members.js';
import { needsNamespaces, VirtualNetwork } from './virtual-network.js';

const CONFIGURATION = `platform:
  enabled: true
  dns: { address: 0.0.0.0, port: 53 }
`;
const INSTANCE = JSON.stringify({ id: 'p1', address: '10.9.8.7', port: 8080, ttlMs: 60_000 });

describeWith('getent on another host', [needsNamespaces, needsCorral], () => {
  let network: VirtualNetwork;
  beforeAll(async () => {
    network = await VirtualNetwork.open(['mesh', 'client']);
  });
  afterAll(() => network.close());

  it('finds an instance by the name of its service', async () => {
    const directory = join(network.directory, 'mesh');
    mkdirSync(directory);
    writeFileSync(join(directory, 'corral.yaml'), CONFIGURATION);
    const [mesh, client] = [network.host('mesh'), network.host('client')];
    mesh.start(['env', '--chdir', directory, ...CORRAL, 'serve', 'corral.yaml']);
    const url = 'http://127.0.0.1:8181/v1/registry/services/pricing/instances';
    const register = ['curl', '-sf', '-H', 'Content-Type: application/json', '-d', INSTANCE, url];
    const isThere = (): boolean => true;
    await until('the platform registers', async () => mesh.execute(register), isThere);

    const file = join(network.directory, 'resolv.conf');
    writeFileSync(file, `nameserver ${mesh.address}\nsearch service.corral\n`);
    client.execute(['mount', '--bind', file, '/etc/resolv.conf']);
    const found = await until(
      'getent finds it',
      async () => client.execute(['getent', 'ahostsv4', 'pricing']),
      isThere,
    );
    expect(found).toContain('10.9.8.7');
  });
});
