import { describe, expect, it, jest } from '@jest/globals';
import { Mutex } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { type CliStage, VIAS } from '../cli/cli-stage.js';
import { Replicas } from './replicas.js';

const DRAIN_MS = 5000;
/** The default drain, the server's start and the default `--min-healthy`, with time for the polls. */
const RESTART_MS = DRAIN_MS + 2000 + 1000 + 1000;

type Outage = ReturnType<Replicas['outages']>[number];

const mostAtOnce = (outages: readonly Outage[]): number =>
  Math.max(
    ...outages.map(({ fromMs: atMs }) => outages.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs).length),
  );

export function restartsSuite(stage: CliStage): void {
  /** Resolves with the most replicas that were unavailable at once. */
  async function restartAll(replicas: Replicas, limitMs: number, values = {}, drainMs = DRAIN_MS): Promise<number> {
    const release = await replicas.release({ state: 'two', ...values });
    await stage.until('all have restarted', () => replicas.states.every((state) => state === 'two'), limitMs);
    await replicas.allRun(release);
    return mostAtOnce(replicas.outages(drainMs));
  }

  describe.each(VIAS)('through the %s', (via) => {
    it('restarts 100 replicas in four waves of 25', async () => {
      const replicas = await new Replicas(stage).start(via, 100, { flags: '--check-interval 60s' });
      expect(await restartAll(replicas, 4 * RESTART_MS)).toBe(25);
    }, 120_000);

    it.each([
      ['3', 3],
      ['50%', 3],
      ['1%', 1],
      ['100%', 7],
    ])('restarts as many of seven at once as --max-unavailable %s allows', async (limit, expected) => {
      const replicas = await new Replicas(stage).start(via, 7, { flags: `--max-unavailable ${limit}` });
      expect(await restartAll(replicas, 7 * RESTART_MS)).toBe(expected);
    });

    it('lets a guest follow releases without a registration, a subscription or a turn', async () => {
      const replicas = new Replicas(stage);
      await replicas.release({ state: 'one' });
      await stage.result(new Mutex(stage.newClient(), `/locks/restart.shop.${replicas.name}`).acquire());
      const replaced = jest.replaceProperty(process, 'env', { ...process.env, CORRAL_GUEST: 'true' });
      const guest = replicas.add(via);
      await stage.until('it runs', () => guest.processes.length === 1).finally(() => replaced.restore());
      await replicas.release({ state: 'two' });
      await stage.until('it has restarted', () => replicas.states[0] === 'two', 2 * RESTART_MS);
      expect(await stage.result(replicas.store.subscribers(replicas.scope))).toEqual([]);
      expect(await stage.result(new Registry(stage.client).instances(replicas.name))).toEqual([]);
    });

    it('counts the subscribers if the replicas are not registered', async () => {
      const replicas = await new Replicas(stage).start(via, 8, { registers: false });
      expect(await restartAll(replicas, 4 * RESTART_MS, {}, 0)).toBe(2);
    });

    it('shares the limit with agents that hold the lock for their whole restart, as those of 14f5a8b7 do', async () => {
      const replicas = await new Replicas(stage).start(via, 6, { flags: '--max-unavailable 3' });
      const released = [0, 1, 4000, 9000].map(async (delayMs): Promise<Outage> => {
        const lock = new Mutex(stage.newClient(), `/locks/restart.${replicas.name}`);
        await stage.clock.sleep(delayMs + 1000);
        const grant = await lock.acquire();
        const fromMs = stage.nowMs;
        await stage.clock.sleep(8000);
        const toMs = stage.nowMs;
        await grant.release();
        return { fromMs, toMs };
      });
      await restartAll(replicas, 10 * RESTART_MS);
      const earlierAgents = await stage.result(Promise.all(released));
      expect(mostAtOnce([...replicas.outages(DRAIN_MS), ...earlierAgents])).toBe(3);
    });

    it('lets the others pass a replica that is slow to restart', async () => {
      const replicas = await new Replicas(stage).start(via, 5, { flags: '--max-unavailable 2' });
      const isDraining = ({ stderr }: { stderr: string }): boolean => stderr.includes('restarting the process');
      await replicas.release({ state: 'two' });
      await stage.until('two restart', () => replicas.commands.filter(isDraining).length === 2);
      const holder = await stage.result(stage.client.children(`/semaphores/restart.${replicas.name}/leases`));
      const ids = await stage.result(
        Promise.all(holder.map((node) => stage.client.get(`/semaphores/restart.${replicas.name}/leases/${node}`))),
      );
      // The one that has the lock, and still waits for a permit.
      const slow = replicas.commands.find((each, i) => isDraining(each) && `r${i}` !== String(ids[0]!.data))!;
      slow.process.handlers.SIGTERM = () => undefined;
      await stage.pass(DRAIN_MS + 29_000);
      expect([slow.processes.length, replicas.states.filter((state) => state === 'two').length]).toEqual([1, 4]);
    });
  });

  it.each([
    ['team', false],
    ['team-with-restart-lock', false],
    ['team-without-locks', true],
  ] as const)('keeps the limit with the token of a %s', async (token, isDenied) => {
    const replicas = await new Replicas(stage).start('platform', 8, { token });
    expect(await restartAll(replicas, 4 * (RESTART_MS + 13_000), { boot_ms: 15_000 })).toBe(2);
    expect(replicas.commands[0]!.stderr.includes('failed to take the restart lock')).toBe(isDenied);
  });

  it('does not wait for ever, without a lock, for a subscriber that never answers', async () => {
    const replicas = await new Replicas(stage).start('platform', 2, { token: 'team-without-locks' });
    replicas.commands[0]!.process.handlers.SIGTERM = () => undefined;
    replicas.commands[0]!.process.stop = () => new Promise(() => undefined);
    await replicas.release({ state: 'two' });
    await stage.pass(90_000);
    expect(replicas.states).toEqual(['one', 'one']);
    await stage.pass(20_000);
    expect(replicas.states).toEqual(['one', 'two']);
  });

  it('keeps the limit while the platforms crash in turn', async () => {
    const replicas = await new Replicas(stage).start('platform', 12);
    const release = await replicas.release({ state: 'two' });
    for (const platform of [...stage.platforms, ...stage.platforms]) {
      await stage.pass(3000);
      platform.crash();
      await stage.pass(3000);
      await platform.start();
    }
    await replicas.allRun(release, 180_000);
    expect(mostAtOnce(replicas.outages(DRAIN_MS))).toBe(3);
  });
}
