/**
 * Five members are in three groups, so a quorum depends on the number of groups, not of members. This holds for each kind of server and for
 * both together.
 */
import { afterEach, expect, it } from '@jest/globals';
import { RawClient } from '../../chaos/client/raw-client.js';
import { create, ErrorCode, exists, sync } from '../../chaos/client/requests.js';
import { eventually } from '../../chaos/support/eventually.js';
import { type ServerKind, ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

const PORTS = { first: 22_700, last: 22_799 };
const LINES = [
  'tickTime=400',
  // These limits last as long as they do with the default tick, because a member that pauses for 2 s must not cause an election.
  'initLimit=50',
  'syncLimit=25',
  'group.1=1',
  'group.2=2',
  'group.3=3:4:5',
  ...[1, 2, 3, 4, 5].map((id) => `weight.${id}=1`),
];

describeWith('an ensemble in groups', [needsApache, needsCorral], () => {
  let ensemble: ProcessEnsemble | undefined;

  afterEach(async () => {
    await ensemble?.stop();
  });

  it.each<[string, ServerKind[]]>([
    ['Corral', ['corral', 'corral', 'corral', 'corral', 'corral']],
    ['Apache', ['apache', 'apache', 'apache', 'apache', 'apache']],
    ['both kinds', ['corral', 'apache', 'corral', 'apache', 'corral']],
  ])(
    'of %s goes on with two groups of three, though most members are gone, and stops with one',
    async (_title, kinds) => {
      const members = await ProcessEnsemble.start({ kinds, ports: PORTS, configLines: LINES });
      ensemble = members;
      const write = async (id: number, path: string): Promise<number> => {
        const client = await RawClient.connect({ port: members.clientPort(id) });
        try {
          return (await client.request(create(path, Buffer.from('x')))).error;
        } finally {
          client.destroy();
        }
      };
      expect(await write(1, '/all')).toBe(ErrorCode.ok);

      for (const id of [3, 4, 5]) await members.stopMember(id, 'SIGKILL');
      await eventually(
        'two of five members go on',
        // An attempt whose reply was lost may have created the znode.
        async () => {
          const error = await write(2, '/two').catch(() => -1);
          return error === ErrorCode.ok || error === ErrorCode.nodeExists;
        },
        30_000,
      );

      await Promise.all([3, 4, 5].map((id) => members.startMember(id)));
      for (const id of [1, 2]) await members.stopMember(id, 'SIGKILL');
      const serving = async (): Promise<boolean> =>
        (await Promise.all([3, 4, 5].map((id) => members.mode(id)))).some((mode) => mode !== undefined);
      await eventually('three of five members stop', async () => !(await serving()), 30_000);

      await members.startMember(1);
      await eventually('two groups go on', async () => (await members.mode(3)) !== undefined, 30_000);
      const client = await RawClient.connect({ port: members.clientPort(3) });
      await client.request(sync('/'));
      for (const path of ['/all', '/two']) expect((await client.request(exists(path))).error).toBe(ErrorCode.ok);
      client.destroy();
    },
  );
});
