import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { until } from '../../../harness/until.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { CORRAL, startMember } from './members.js';
import { needsNamespaces, VirtualNetwork } from './virtual-network.js';

const MEMBERS = ['zk1', 'zk2', 'zk3'];

describeWith('an ensemble of one, with standaloneEnabled=false', [needsNamespaces, needsCorral], () => {
  let network: VirtualNetwork;
  const client = (...args: string[]): string => network.host('client').execute([...CORRAL, ...args]);
  const answered = (...args: string[]): Promise<string> =>
    until(
      args.join(' '),
      () => Promise.resolve().then(() => client(...args)),
      () => true,
      60_000,
    );

  beforeAll(async () => {
    network = await VirtualNetwork.open([...MEMBERS, 'client']);
  });
  afterAll(() => network.close());

  it('keeps its data when others join it', async () => {
    const first = startMember(network, 'zk1', ['zk1'], ['standaloneEnabled=false']);
    await answered('create', '/first', 'kept', '-s', 'zk1');
    expect(client('status', 'zk1')).toContain('leader');
    network.host('zk1').execute(['kill', String(first.child.pid)]);
    await once(first.child, 'close');

    startMember(network, 'zk1', MEMBERS);
    // An empty member cannot tell its first start from a replaced disk, so it needs the override to vote while zk3 is down.
    startMember(network, 'zk2', MEMBERS, ['db.autocreate=true']);
    expect(await answered('get', '/first', '-s', 'zk2')).toContain('kept');
    startMember(network, 'zk3', MEMBERS);
    expect(await answered('get', '/first', '-s', 'zk3')).toContain('kept');
  });
});
