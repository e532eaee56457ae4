import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { capabilitiesOf, type Capability } from '../capabilities.js';
import { runTool } from '../tools/run-tool.js';
import { type ContractMember, ContractPair, type ContractServer } from './contract-pair.js';

export interface ContractOptions {
  /** The capabilities to test. They must be exactly those of the driver. */
  readonly capabilities: readonly Capability[];
  /** Prepares an empty server for the candidate with this id. Each case uses two. */
  readonly createServer: (id: string) => Promise<ContractServer>;
  /** How long a case watches for something that must not happen. It must exceed the time of a write. Default: 2,000. */
  readonly quietMs?: number;
  /** The time limit of a case. Default: 60,000. */
  readonly timeoutMs?: number;
}

export interface ContractCase {
  readonly name: string;
  /** Rejects if the driver or its database breaks the guarantee. */
  readonly run: () => Promise<void>;
}

/** Returns the tests that a driver with these capabilities must pass. They work with any test runner, and need no ensemble. */
export function driverContract(options: ContractOptions): ContractCase[] {
  return (['every driver', ...options.capabilities] as const).flatMap((capability) => {
    assert.ok(Object.hasOwn(GUARANTEES, capability), `there is no capability ${capability}`);
    return Object.entries(GUARANTEES[capability]).map(([name, check]) => ({
      name: `${capability}: ${name}`,
      run: () => runCase(options, check),
    }));
  });
}

async function runCase(options: ContractOptions, check: (pair: ContractPair) => Promise<void>): Promise<void> {
  const { capabilities, createServer, quietMs = 2000, timeoutMs = 60_000 } = options;
  const cleanUps: (() => Promise<unknown> | undefined)[] = [];
  const create = async (id: string): Promise<ContractMember> => {
    const server = await createServer(id);
    cleanUps.unshift(() => server.destroy());
    const member = { id, server, driver: server.newDriver() };
    // A case may leave its server in any state, and a failure to close must not hide the result.
    cleanUps.unshift(() => member.driver.close?.().catch(() => undefined));
    return member;
  };
  try {
    const pair = new ContractPair(await create('a'), await create('b'), AbortSignal.timeout(timeoutMs), quietMs);
    assert.deepEqual(new Set(capabilitiesOf(pair.primary.driver)), new Set(capabilities));
    await pair.found();
    await check(pair);
  } finally {
    for (const step of cleanUps) await step();
  }
}

// The behaviour on which the group's rules rely, by capability. Each check begins with a primary and, if the driver replicates, its standby.

type Checks = Readonly<Record<string, (pair: ContractPair) => Promise<void>>>;

const GUARANTEES: Readonly<Record<Capability | 'every driver', Checks>> = {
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
    async 'a restarted standby claims its former position, or none, and follows again'(pair) {
      const position = await pair.detach();
      await pair.standby.driver.restart!(pair.signal);
      const holdings = await pair.standby.driver.detach!(pair.signal);
      // Only a driver that describes what a restart has left may forget the position.
      const mayForget = pair.standby.driver.describeReload !== undefined && holdings === 'unknown';
      if (!mayForget) assert.deepEqual(await pair.detach(), position);
      await pair.follow();
    },
  },
};
