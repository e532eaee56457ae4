/** An ensemble from files as operators of Apache ZooKeeper have them, each member on a host of its own, and a client on another. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { until } from '../../../harness/until.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { CORRAL, startMember } from './members.js';
import { needsNamespaces, VirtualNetwork } from './virtual-network.js';

const MEMBERS = ['zk1', 'zk2', 'zk3'];

describeWith('three members from plain files, each on its own host', [needsNamespaces, needsCorral], () => {
  let network: VirtualNetwork;
  const client = (...args: string[]): string => network.host('client').execute([...CORRAL, ...args]);

  beforeAll(async () => {
    network = await VirtualNetwork.open([...MEMBERS, 'client']);
    for (const name of MEMBERS) startMember(network, name, MEMBERS);
  });
  afterAll(() => network.close());

  it('is reached by a client on another host, at every member', async () => {
    await until(
      'one member leads, two follow',
      () => Promise.resolve().then(() => client('status', ...MEMBERS)),
      (table) => /leader/.test(table) && table.match(/follower/g)?.length === 2,
      60_000,
    );
    client('create', '/moved', 'from Apache', '-s', 'zk1');
    for (const member of MEMBERS) expect(client('get', '/moved', '-s', member)).toContain('from Apache');
  });

  it('serves the admin pages where Apache has them', async () => {
    await until(
      'the admin pages are up',
      () => Promise.resolve().then(() => client('health', ...MEMBERS.map((member) => `${member}:8080`))),
      (text) => text.match(/ready/g)?.length === 3,
      60_000,
    );
  });

  it('does not start from such a file without --insecure', () => {
    const start = [...CORRAL, 'serve', `${network.directory}/zk1.cfg`];
    expect(() => network.host('client').execute(start)).toThrow(/the ports for members are open to the network/);
  });
});
