/** The behaviour on which the group's rules rely, by capability. Each check begins with a primary and, if the driver replicates, its standby. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Capability } from '../capabilities.js';
import { runTool } from '../tools/run-tool.js';
import type { ContractPair } from './contract-pair.js';

type Checks = Readonly<Record<string, (pair: ContractPair) => Promise<void>>>;

export const GUARANTEES: Readonly<Record<Capability | 'every driver', Checks>> = {
  'every driver': {
    async 'only a promoted server takes writes, and a demotion can be repeated'(pair) {
      assert.notEqual(await pair.tryWrite(), 'refused');
      assert.equal(await pair.tryWrite(pair.standby), 'refused');
      for (const isGraceful of [false, false, true]) {
        await pair.primary.driver.demote({ isGraceful }, pair.signal);
        assert.equal(await pair.tryWrite(), 'refused');
      }
    },
    async 'the emergency stop ends all writes'(pair) {
      await runTool(pair.primary.driver.emergencyStop, pair.signal);
      assert.equal(await pair.tryWrite(), 'refused');
    },
  },
  replication: {
    async 'an inspection fails for the wrong role'({ primary, signal, standby }) {
      await assert.rejects(primary.driver.inspect!('standby', signal));
      await assert.rejects(standby.driver.inspect!('primary', signal));
    },
    async 'a detached standby receives and confirms nothing, and its position grows once it follows again'(pair) {
      const position = await pair.detach();
      const { length } = await pair.standby.server.read();
      assert.notEqual(await pair.tryWrite(), 'confirmed');
      await delay(pair.quietMs);
      assert.deepEqual([await pair.detach(), (await pair.standby.server.read()).length], [position, length]);
      await pair.follow();
      assert.ok((await pair.detach()).offset > position.offset, 'the offset must grow with the data');
    },
    async 'a switchover keeps every write'(pair) {
      await pair.primary.driver.demote({ isGraceful: true }, pair.signal);
      const [final, reached] = [await pair.detach(pair.primary), await pair.detach()];
      assert.equal(reached.timeline, final.timeline);
      assert.ok(reached.offset >= final.offset, "the standby must reach the primary's final position");
      await pair.swap();
    },
    async 'a former primary rejoins without the writes that only it has'(pair) {
      await pair.detach();
      await pair.tryWrite();
      await pair.primary.driver.demote({ isGraceful: false }, pair.signal);
      await pair.swap();
      assert.deepEqual(new Set(await pair.standby.server.read()), new Set(await pair.primary.server.read()));
    },
    async 'a primary that answers writes does not report that they wait'(pair) {
      await pair.detach();
      if ((await pair.tryWrite()) !== 'answered') return;
      const { driver } = pair.primary;
      const { waiting } = await driver.inspect!('primary', pair.signal);
      assert.ok(
        waiting?.standbys === undefined && driver.commitsRequireStandbys !== true,
        'the group would replace it, and lose those writes',
      );
    },
  },
  confirmation: {
    async 'a standby that is not named confirms nothing'(pair) {
      await pair.primary.driver.setStandbys!({ synchronousCount: 1, acknowledging: [] }, pair.signal);
      assert.notEqual(await pair.tryWrite(), 'confirmed');
      await pair.primary.driver.setStandbys!(pair.standbys, pair.signal);
      await pair.replicate();
    },
  },
  quorumCommit: {
    async 'a write waits without a standby, and the inspection says so'(pair) {
      const { primary, signal } = pair;
      await pair.detach();
      assert.equal(await pair.tryWrite(), 'waiting');
      await pair.until(
        'the wait is reported',
        async () => (await primary.driver.inspect!('primary', signal)).waiting?.standbys !== undefined,
      );
    },
    async "an idle standby's replies keep changing, and end when it detaches"(pair) {
      const { primary, signal, standby } = pair;
      const read = async (): Promise<string[]> => [
        (await primary.driver.inspect!('primary', signal)).standbyReplies?.[standby.id] ?? '',
        (await runTool(primary.driver.replyProbe!, signal)).trim(),
      ];
      const first = await read();
      await pair.until('the replies change', async () =>
        (await read()).every((reply, at) => reply !== '' && reply !== first[at]),
      );
      await pair.detach();
      await pair.until('the replies end', async () => (await read()).join('') === '');
    },
  },
  adoption: {
    async 'the next agent recognizes both servers, and continues the timeline'(pair) {
      const { primary, signal, standby, standbys, timeline } = pair;
      for (const [member, role] of [
        [primary, 'primary'],
        [standby, 'standby'],
      ] as const) {
        member.driver.memory!.write({ timeline, id: 'contract' });
        await member.driver.letGo!();
        await member.driver.close?.();
        const driver = (member.driver = member.server.newDriver());
        await driver.check();
        assert.deepEqual(driver.memory!.read(), { timeline, id: 'contract' });
        assert.equal((await driver.adopt!(signal))?.timeline, role === 'primary' ? timeline : undefined);
        assert.deepEqual([await driver.origin!(signal), (await driver.observe!(signal)).state], [role, role]);
      }
      await primary.driver.promote({ timeline, standbys, isResumed: true }, signal);
      assert.equal((await primary.driver.inspect!('primary', signal)).position?.timeline, timeline);
      await pair.replicate();
    },
  },
  repair: {
    async 'a reseeded standby has every write, and no fault is found in it'(pair) {
      const { signal, standby } = pair;
      await standby.driver.reseed!(pair.upstream, () => undefined, signal);
      await pair.follow();
      await pair.until(
        'it is ready',
        async () => (await standby.driver.maintain!({ role: 'standby', peers: [] }, signal)).unready === undefined,
      );
      assert.deepEqual(
        (await standby.driver.examine!()).filter(({ kind }) => kind === 'error'),
        [],
      );
    },
  },
  restart: {
    async 'a restarted standby keeps its position'(pair) {
      const position = await pair.detach();
      await pair.standby.driver.restart!(pair.signal);
      assert.deepEqual(await pair.detach(), position);
      await pair.follow();
    },
  },
};
