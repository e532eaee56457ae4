/** `corral lock|elect|semaphore run`: a command runs only while its grant is surely held. */
import { beforeEach, describe, expect, it } from '@jest/globals';
import { type CliStage, type Via, VIAS } from './cli-stage.js';
import type { TestCommand } from './test-command.js';

/** Of the session, and of the lease at a platform. */
const LIFETIME_MS = { ensemble: 10_000, platform: 20_000 };
const HOUR_MS = 3_600_000;

export function heldCommandsSuite(stage: CliStage): void {
  let name: string;

  beforeEach(() => {
    name = stage.newName();
    stage.programs.set('job', () => undefined);
    stage.programs.set('stubborn', ({ handlers }) => void (handlers.SIGTERM = () => undefined));
  });

  async function hold(via: Via, line: string): Promise<TestCommand> {
    const holder = stage.start(via, line);
    await stage.until('the command runs', () => holder.processes.length > 0);
    return holder;
  }

  /** A holder whose command ignores SIGTERM, and another process in line. */
  async function holderAndNext(via: Via): Promise<[TestCommand, TestCommand]> {
    const holder = await hold(via, `lock run ${name} -- stubborn`);
    const next = stage.start(via, `lock run ${name} -- job`);
    await stage.pass(4000);
    return [holder, next];
  }

  async function expectNoOverlap(holder: TestCommand, next: TestCommand): Promise<void> {
    await stage.until('the next command runs', () => next.processes.length > 0);
    expect(holder.process.signals.map(({ signal }) => signal)).toEqual(['SIGTERM', 'SIGKILL']);
    expect(holder.process.endedAtMs).toBeLessThan(next.process.startedAtMs);
  }

  describe.each([
    ['lock', ''],
    ['elect', ''],
    ['semaphore', '--permits 1'],
  ])('--lease of corral %s run', (kind, flags) => {
    it.each([3000, 60_000])('lets the next holder begin %d ms after a crash', async (leaseMs) => {
      const line = `${kind} run ${name} ${flags} --lease ${leaseMs} --`;
      const holder = await hold('platform', `${line} stubborn`);
      const next = stage.start('platform', `${line} job`);
      await stage.pass(2 * leaseMs);
      expect(holder.process.signals).toEqual([]);
      stage.kill(holder);
      await stage.pass(leaseMs - 3000);
      expect(next.processes).toEqual([]);
      await stage.pass(5000);
      expect(holder.process.endedAtMs).toBeLessThan(next.process.startedAtMs);
    });

    it.each([
      ['platform', '30', '--lease is 30ms; allowed: 3s to 5m'],
      ['platform', '6m', '--lease is 6m; allowed: 3s to 5m'],
      ['ensemble', '30s', '--lease works only through a platform'],
    ] as const)('is rejected through the %s with %s', async (via, lease, message) => {
      const command = stage.start(via, `${kind} run ${name} ${flags} --lease ${lease} -- job`);
      expect([await stage.exitOf(command), command.processes]).toEqual([2, []]);
      expect(command.stderr).toContain(message);
    });
  });

  describe.each(VIAS)('through the %s', (via) => {
    describe.each([
      ['lock', ''],
      ['elect', ''],
      ['semaphore', '--permits 1'],
    ])('corral %s run', (kind, flags) => {
      it('runs the command with a fencing token that grows, and exits with its status', async () => {
        const tokens: number[] = [];
        stage.programs.set('job', (job) => {
          tokens.push(Number(job.env['CORRAL_FENCE']));
          job.exitWith(7);
        });
        const startedMs = stage.nowMs;
        expect(await stage.run(via, `${kind} run ${name} ${flags} -- job`)).toEqual([7, '']);
        expect(await stage.run(via, `${kind} run ${name} ${flags} -- job`)).toEqual([7, '']);
        expect(tokens[1]).toBeGreaterThan(tokens[0]!);
        // The first grant was released, and did not have to expire.
        expect(stage.nowMs - startedMs).toBeLessThan(1000);
      });

      it('gives up waiting after --timeout, with exit code 124', async () => {
        const holder = await hold(via, `${kind} run ${name} ${flags} -- job`);
        const waiter = stage.start(via, `${kind} run ${name} ${flags} --timeout 2000 -- job`);
        await stage.pass(1900);
        expect(waiter.exitCode).toBeUndefined();
        await stage.pass(300);
        expect([waiter.exitCode, waiter.processes]).toEqual([124, []]);
        expect(waiter.stderr).toMatch(new RegExp(`^corral: gave up waiting for /\\w+/${name} after 2000 ms\n$`));
        expect(await stage.stop(holder)).toBe(143);
      });
    });

    describe('corral lock run', () => {
      it('keeps the lock for longer than its lifetime, while its wall clock steps', async () => {
        const [holder, next] = await holderAndNext(via);
        for (const stepMs of [HOUR_MS, -2 * HOUR_MS]) {
          holder.host.wallClockOffsetMs += stepMs;
          holder.guardHost.wallClockOffsetMs += stepMs;
          await stage.pass(LIFETIME_MS[via]);
        }
        expect([holder.process.signals, next.processes]).toEqual([[], []]);
      });

      it('ends the command when the holder is killed, before the next one begins', async () => {
        const [holder, next] = await holderAndNext(via);
        const killedAtMs = stage.nowMs;
        stage.kill(holder);
        await expectNoOverlap(holder, next);
        expect(holder.process.signals[0]!.atMs).toBe(killedAtMs);
      });

      it('ends the command in time while the holder is frozen', async () => {
        const [holder, next] = await holderAndNext(via);
        holder.host.freeze();
        await expectNoOverlap(holder, next);
        holder.host.resume();
        expect(await stage.exitOf(holder)).toBe(125);
      });

      it('ends the command in time when it is cut off, although its wall clock steps back', async () => {
        const [holder, next] = await holderAndNext(via);
        stage.cluster.cutOff(holder.host);
        for (const each of [holder.host, holder.guardHost]) each.wallClockOffsetMs -= HOUR_MS;
        await expectNoOverlap(holder, next);
        const [term, kill] = holder.process.signals;
        expect(kill!.atMs - term!.atMs).toBeCloseTo(LIFETIME_MS[via] / 20);
        expect(await stage.exitOf(holder)).toBe(125);
      });

      it('signals the command at once when its whole machine wakes up too late', async () => {
        const [holder, next] = await holderAndNext(via);
        for (const each of [holder.host, holder.guardHost]) each.freeze();
        await stage.until('the next command runs', () => next.processes.length > 0);
        for (const each of [holder.host, holder.guardHost]) each.resume();
        expect(holder.process.signals).toEqual([{ signal: 'SIGTERM', atMs: stage.nowMs }]);
        expect(await stage.exitOf(holder)).toBe(125);
      });

      it('kills a command that ignores SIGTERM when the grant is taken away', async () => {
        const holder = await hold(via, `lock run ${name} -- stubborn`);
        const takenAtMs = stage.nowMs;
        await stage.result(stage.client.delete(holder.process.env['CORRAL_FENCE_PATH']!));
        expect(await stage.exitOf(holder)).toBe(125);
        expect(holder.process.signals.map(({ signal }) => signal)).toEqual(['SIGTERM', 'SIGKILL']);
        expect(holder.process.signals[0]!.atMs - takenAtMs).toBeLessThanOrEqual(3000);
        expect(holder.stderr).toMatch(new RegExp(`^corral: stopped the command: lost /locks/${name}/\\S+\n$`));
      });

      it('outlasts a restart of the leader, and ends the command when the ensemble is lost', async () => {
        const holder = await hold(via, `lock run ${name} -- job`);
        stage.ensemble.restart();
        await stage.pass(LIFETIME_MS[via]);
        expect(holder.process.signals).toEqual([]);
        const lostAtMs = stage.nowMs;
        await stage.withoutEnsemble(async () => expect(await stage.exitOf(holder)).toBe(125));
        expect(holder.process.endedAtMs! - lostAtMs).toBeLessThan(LIFETIME_MS[via]);
      });

      it('forwards signals to the command, and leaves the line on a signal while it waits', async () => {
        const [holder, next] = await holderAndNext(via);
        expect(await stage.stop(next, 'SIGINT')).toBe(130);
        expect((await stage.run(via, `lock status ${name}`))[1]).not.toContain('waits');
        holder.process.handlers.SIGUSR2 = () => holder.process.exitWith(5);
        expect(await stage.stop(holder, 'SIGUSR2')).toBe(5);
      });
    });
  });

  it('corral lock run says that a znode is in the way', async () => {
    await stage.result(stage.client.ensurePath(`/locks/${name}/config`));
    expect(await stage.run('ensemble', `lock run ${name} -- job`)).toEqual([
      125,
      expect.stringMatching(new RegExp(`^corral: /locks/${name}/config is in the way: .*\n$`)),
    ]);
  });

  it.each(['crash', 'freeze'] as const)('corral lock run --url outlasts a %s of its platform', async (fault) => {
    const holder = await hold('platform', `lock run ${name} -- job`);
    stage.platforms[0]![fault]();
    await stage.pass(1.5 * LIFETIME_MS.platform);
    expect([holder.process.signals, holder.exitCode]).toEqual([[], undefined]);
    expect(await stage.run('ensemble', `lock status ${name}`)).toEqual([0, expect.stringMatching(/^holds /m)]);
  });

  it('corral lock run --url says how long the next one waits if it cannot release the lock', async () => {
    const holder = await hold('platform', `lock run ${name} --lease 5s -- job`);
    stage.cluster.cutOff(holder.host);
    expect(await stage.exitOf(holder)).toBe(125);
    expect(holder.stderr).toContain(`failed to release ${name}; the next in line may wait a whole --lease`);
  });

  it('corral lock run --url counts its lease from the request, when the answer to a heartbeat comes late', async () => {
    const [holder, next] = await holderAndNext('platform');
    // The heartbeat at 6 s reaches the platform, and its answer waits for the holder.
    await stage.pass(1999);
    stage.platforms[0]!.freeze();
    await stage.pass(2);
    holder.host.freeze();
    stage.platforms[0]!.resume();
    await stage.pass(2900);
    stage.cluster.cutOff(holder.host);
    holder.host.resume();
    await expectNoOverlap(holder, next);
    expect(holder.process.signals[0]!.atMs - holder.process.startedAtMs).toBeCloseTo(6000 + 0.9 * LIFETIME_MS.platform);
  });

  it.each([HOUR_MS, -HOUR_MS])(
    'corral lock run --url keeps its lease when the platforms step by %d ms',
    async (stepMs) => {
      const [holder, next] = await holderAndNext('platform');
      for (const { host } of stage.platforms) host.wallClockOffsetMs += stepMs;
      try {
        await stage.pass(LIFETIME_MS.platform);
        expect([holder.process.signals, next.processes]).toEqual([[], []]);
        holder.host.freeze();
        await expectNoOverlap(holder, next);
      } finally {
        for (const { host } of stage.platforms) host.wallClockOffsetMs -= stepMs;
      }
    },
  );
}
