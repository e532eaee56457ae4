/** The failover agent with fake databases: its lease, its watchdog, and what operators see of it. */
import { beforeEach, expect, it } from '@jest/globals';
import { runFailoverAgent } from '@corral/agent';
import type { TestHost } from '@corral/client/testing';
import { Failover } from '@corral/failover';
import { silentLogger } from '@corral/primitives';
import type { CliStage } from '../cli/cli-stage.js';
import { FakeDatabase } from './fake-database.js';

const SESSION_TIMEOUT_MS = 10_000;
const OFFSET = 2n ** 64n - 1n;

interface Agent {
  readonly host: TestHost;
  readonly database: FakeDatabase;
  stop(): Promise<void>;
}

export function failoverAgentSuite(stage: CliStage): void {
  let group: string;
  beforeEach(() => void (group = stage.newName()));

  const status = () => new Failover(stage.client).status(group);

  async function startAgent(id: string, { offset = OFFSET, synchronousCount = 1 } = {}): Promise<Agent> {
    const host = stage.newHost();
    const client = stage.newClient(host);
    const database = new FakeDatabase(stage.clock, offset);
    const stopping = new AbortController();
    const ended = runFailoverAgent(client, {
      group,
      driver: database.driver,
      logger: silentLogger,
      signal: stopping.signal,
      candidate: { id, address: `${id}:5432` },
      replication: { synchronousCount },
      startWatchdog: () => database.watchdog,
    });
    await stage.pass(3000);
    const stop = async (): Promise<void> => {
      stopping.abort();
      await stage.result(ended.then(() => client.close()));
    };
    return { host, database, stop };
  }

  /** Without `endedBy`, either may be first: the agent and its watchdog have the same deadline. */
  async function expectTakeover(old: Agent, next: Agent, endedBy?: string): Promise<void> {
    await stage.until('the standby is promoted', () => next.database.isPrimary);
    expect(old.database.terms).toMatchObject([{ endedBy: endedBy ?? expect.any(String) }]);
    expect(old.database.terms[0]!.untilMs).toBeLessThanOrEqual(next.database.terms[0]!.fromMs);
  }

  it('arms the watchdog before a promotion, and renews it only on the primary', async () => {
    const [a, b] = [await startAgent('a'), await startAgent('b')];
    expect(a.database.deadlinesAtPromotion[0]).toBeGreaterThan(a.database.terms[0]!.fromMs + 1000);
    for (const stepMs of [3_600_000, -7_200_000]) {
      a.host.wallClockOffsetMs += stepMs;
      await stage.pass(1.5 * SESSION_TIMEOUT_MS);
      expect(a.database.deadlineMs! - stage.nowMs).toBeLessThan(SESSION_TIMEOUT_MS);
    }
    expect([a.database.terms.length, a.database.isPrimary, b.database.deadlineMs]).toEqual([1, true, undefined]);
  });

  it('has the watchdog stop the primary of a frozen agent before a standby is promoted', async () => {
    const [a, b] = [await startAgent('a'), await startAgent('b')];
    a.host.freeze();
    await expectTakeover(a, b, 'watchdog');
    a.host.resume();
    await stage.pass(SESSION_TIMEOUT_MS);
    expect([a.database.terms.length, a.database.deadlineMs, b.database.isPrimary]).toEqual([1, undefined, true]);
  });

  it('stops a primary that is cut off before a standby is promoted', async () => {
    const [a, b] = [await startAgent('a'), await startAgent('b')];
    stage.ensemble.silence(a.host);
    a.host.wallClockOffsetMs -= 3_600_000;
    await expectTakeover(a, b);
  });

  it('leaves the watchdog armed while the demotion fails, and keeps the group without synchronous replication', async () => {
    const [a, b] = [await startAgent('a', { synchronousCount: 0 }), await startAgent('b', { synchronousCount: 0 })];
    a.database.canDemote = false;
    stage.start('ensemble', `failover switch ${group}`);
    await stage.pass(1.5 * SESSION_TIMEOUT_MS);
    expect([a.database.terms, b.database.terms]).toMatchObject([[{ endedBy: 'watchdog' }], []]);
    a.database.canDemote = true;
    await stage.until('the standby is promoted', () => b.database.isPrimary);
  });

  it('disarms the watchdog after a demotion, and hands over when it is stopped', async () => {
    const [a, b] = [await startAgent('a'), await startAgent('b')];
    expect((await stage.run('ensemble', `failover switch ${group}`))[0]).toBe(0);
    await expectTakeover(a, b, 'agent');
    await stage.pass(3000);
    expect(a.database.deadlineMs).toBeUndefined();
    await b.stop();
    await stage.until('a is the primary again', () => a.database.isPrimary, 3000);
    expect(b.database.terms).toMatchObject([{ endedBy: 'agent' }]);
  });

  it('shows positions, pauses, and forces a failover only after naming what may be lost', async () => {
    const corral = (verb: string, flags = '') => stage.run('platform', `failover ${verb} ${group} ${flags}`);
    const shows = (part: string) =>
      stage.until(`the status shows ${part}`, async () => JSON.stringify(await status()).includes(part));
    const [a, b] = [await startAgent('a'), await startAgent('b', { offset: OFFSET - 7n })];
    expect(await corral('status')).toEqual([
      0,
      expect.stringMatching(/^b +standby .* standby +1:18446744073709551608 +7 +\S+$/m),
    ]);

    const c = await startAgent('c');
    expect(await corral('pause')).toEqual([0, '']);
    await shows('"paused"');
    await c.stop();
    stage.ensemble.crash(a.host);
    await shows('may exist only on a (no answer), c (no answer)');
    expect(await corral('resume')).toEqual([0, '']);
    expect(await corral('switch', '--force')).toEqual([
      1,
      expect.stringMatching(/promoting b may lose data: .*lag is 7.*add --accept-data-loss/),
    ]);
    expect(b.database.terms).toEqual([]);
    expect(await corral('switch', '--force --accept-data-loss')).toEqual([
      0,
      expect.stringMatching(/^a -> b, failover/),
    ]);
    await expectTakeover(a, b, 'watchdog');
  });
}
