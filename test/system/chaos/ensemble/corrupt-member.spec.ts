/** "Handle a corrupt member" in docs/reference/ensembles.md: the operator does nothing, and a client stays connected throughout. */
import { readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { transferLeadership } from '@corral/client/internal';
import { ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { damageTree, forgeValue, movedAsideIn, treeFileOf } from '../disk/tree-file.js';
import { eventually } from '../support/eventually.js';
import { operatorAt, SUPERUSER_LINE } from '../support/leadership-transfer.js';

const PORTS = { first: 21_450, last: 21_499 };
const BALANCE = 'balance=1000';
/**
 * The value is large enough for pages of its own. A flush that is under way could replace a shared page with an intact copy, and so undo
 * the damage.
 */
const ACCOUNT = BALANCE.padEnd(70_000);
const WAIT_MS = 60_000;
const TEST_MS = 120_000;

describeWith('a member with a corrupt tree', [needsCorral], () => {
  let ensemble: ProcessEnsemble;
  let client: Client;
  const acknowledged: string[] = [];

  beforeAll(async () => {
    ensemble = await ProcessEnsemble.start({
      kinds: ['corral', 'corral', 'corral'],
      ports: PORTS,
      configLines: [SUPERUSER_LINE, 'corral.treeScrubIntervalMs=200', 'corral.treeCheckIntervalMs=1000'],
    });
    const connect = ensemble.clientPorts.map((port) => `127.0.0.1:${String(port)}`).join();
    client = await Client.connect({ connect, sessionTimeoutMs: 40_000, logger: () => undefined });
    await client.create('/account', ACCOUNT);
    acknowledged.push(await client.create('/session', '', { mode: 'ephemeral' }));
  }, TEST_MS);

  afterAll(async () => {
    await client.close();
    await ensemble.stop();
  });

  const write = async (): Promise<void> => {
    const options = { mode: 'persistent-sequential', timeoutMs: 2_000 } as const;
    const path = await client.create('/write-', '', options).catch(() => undefined);
    if (path !== undefined) acknowledged.push(path);
  };

  const repairs = (id: number): number => ensemble.log(id).split('moved tree and log aside').length - 1;
  const follower = async (): Promise<number> => {
    const leader = await ensemble.leader();
    return ensemble.ids.find((id) => id !== leader)!;
  };

  /** Damages the value once, as soon as it is in the file. */
  const damageRunning = (id: number): Promise<void> =>
    eventually('the value is in the file', () => damageTree(treeFileOf(ensemble.dataDirectory(id)), BALANCE) > 0);

  /** Checks that only this member repairs itself, and that all running members then have the right value and every acknowledged write. */
  async function expectRepair(id: number, damage: () => Promise<void>, running = ensemble.ids): Promise<void> {
    const expected = running.map((each) => repairs(each) + (each === id ? 1 : 0));
    const before = repairs(id);
    await damage();
    const isRepaired = async (): Promise<boolean> => {
      await write();
      return repairs(id) > before && (await Promise.all(running.map((each) => ensemble.mode(each)))).every(Boolean);
    };
    await eventually('the member has moved its files aside and serves again', isRepaired, WAIT_MS);
    for (const each of running) {
      const reader = await Client.connect(`127.0.0.1:${String(ensemble.clientPort(each))}`);
      await reader.sync();
      expect((await reader.get('/account')).data.toString()).toBe(ACCOUNT);
      const names = new Set(await reader.children('/'));
      expect(acknowledged.filter((path) => !names.has(path.slice(1)))).toEqual([]);
      await reader.close();
    }
    expect(running.map(repairs)).toEqual(expected);
  }

  it(
    'gives up its leadership and resynchronizes in the same process, and keeps the damaged file',
    async () => {
      const leader = await ensemble.leader();
      await expectRepair(leader, () => damageRunning(leader));
      expect(await ensemble.mode(leader, WAIT_MS)).toBe('follower');
      const data = ensemble.dataDirectory(leader);
      const [kept = ''] = movedAsideIn(data);
      expect(readFileSync(join(data, 'corral', kept, 'tree.lmdb')).includes('jalance=1000')).toBe(true);
    },
    TEST_MS,
  );

  it(
    'resynchronizes when it starts on a truncated file',
    async () => {
      const id = await follower();
      await expectRepair(id, async () => {
        await ensemble.stopMember(id);
        const file = treeFileOf(ensemble.dataDirectory(id));
        truncateSync(file, 8192);
        await ensemble.startMember(id);
      });
    },
    TEST_MS,
  );

  it(
    'is outvoted by its followers if it leads with a wrong value that has a valid checksum',
    async () => {
      const id = await follower();
      await expectRepair(id, async () => {
        // Opening or closing a session can start a comparison, which must not come before the member leads.
        const operator = await operatorAt(ensemble, await ensemble.leader());
        await ensemble.stopMember(id);
        await forgeValue(ensemble.dataDirectory(id), '/account', 'balance=9000');
        await ensemble.startMember(id);
        await transferLeadership(operator, id);
        await eventually('it leads', async () => (await ensemble.mode(id)) === 'leader');
        await operator.close();
      });
      expect(ensemble.log(id)).toMatch(/differs from the equal trees of members \d, \d/);
    },
    TEST_MS,
  );

  it(
    'restores the quorum with the leader while the third member is down',
    async () => {
      const [leader, id] = [await ensemble.leader(), await follower()];
      await ensemble.stopMember(ensemble.ids.find((each) => each !== leader && each !== id)!);
      await write();
      await expectRepair(id, () => damageRunning(id), [leader, id]);
    },
    TEST_MS,
  );
});
