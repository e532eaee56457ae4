import type { ConfigSnapshot, SubscribeOptions } from '@corral/live-config';
import { ReleaseWithdrawnError, type Reservations, restartReason } from '@corral/live-config/internal';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import type { OwnConnection } from '../variables/own-connection.js';
import type { Variables } from '../variables/variables.js';
import type { ApplicationStatus, Message } from './messages.js';
import { Supervisor } from './supervisor.js';

const MINUTE_MS = 60_000;
const SERVING = { hasStarted: true, isReady: true, isHealthy: true, service: 'api', requests: [] };
/** Jest's asynchronous clock takes a real turn of the event loop for each timer, which is too slow for minutes. */
async function pass(ms: number): Promise<void> {
  for (let leftMs = ms; leftMs > 0; leftMs -= 50) {
    for (let turn = 0; turn < 10; turn += 1) await Promise.resolve();
    jest.advanceTimersByTime(Math.min(leftMs, 50));
  }
}

const releaseOf = (release: number, values: object): ConfigSnapshot =>
  ({ release, defaultsRelease: 0, values, documents: new Map() }) as unknown as ConfigSnapshot;

/** An application that connects if it has a status, subscribes if that says so, and needs a restart for every release after its first. */
class FakeChild extends EventEmitter {
  readonly signals: string[] = [];
  isBlocked = false;
  exitsAfterMs = 0;
  #hasRelease = false;

  constructor(
    readonly variables: Variables,
    readonly status: ApplicationStatus | undefined,
  ) {
    super();
    setInterval(() => this.tell({ corral: 'alive' }), 1000);
    const first = status?.service === 'unsubscribed' ? 'connected' : 'subscribed';
    if (status !== undefined) setTimeout(() => this.tell({ corral: first }), 100);
  }

  tell(message: Message): void {
    if (!this.isBlocked) this.emit('message', message);
  }

  send({ corral, id }: Message): void {
    const verdict = this.#hasRelease ? { isRestartPending: true, restartReason: restartReason(['VALUE']) } : {};
    this.#hasRelease = true;
    setTimeout(() => this.tell({ corral: 'answer', id, body: corral === 'status' ? this.status : verdict }), 1);
  }

  kill(signal: string): void {
    this.signals.push(signal);
    if (signal === 'SIGKILL') this.emit('exit', null, signal);
    else setTimeout(() => this.emit('exit', 0, null), this.exitsAfterMs);
  }
}

/** Starts a supervisor whose applications have these statuses in turn. The last one repeats. */
function supervise(...statuses: (ApplicationStatus | undefined)[]) {
  const children: FakeChild[] = [];
  const own = { id: 'a', host: 'web-1', status: 'UP', ownStatus: 'UP', health: 'passing', weight: 1 };
  const state = { isBlocked: false, isHealthy: false, evacuations: [] as object[], reservations: {} as Reservations };
  let options: SubscribeOptions;
  let reservationsOf: (release: ConfigSnapshot) => Reservations = () => ({});
  let wanted = releaseOf(1, { PASS: 'old' });
  const inForce = { PASS: 'next' };
  const superseded = new AbortController();
  const apply = async (): Promise<void> => {
    await options.apply!(wanted, superseded.signal);
    state.reservations = reservationsOf(wanted);
  };
  const subscription = {
    setHealthy: (isHealthy: boolean) => (state.isHealthy = isHealthy),
    setBlocked: (isBlocked: boolean) => (state.isBlocked = isBlocked),
    setReservations: (given: typeof reservationsOf) => (reservationsOf = given),
    applyAgain: () => void apply(),
  };
  const clock = new HostClock({
    nowMs: Date.now,
    wallClockMs: Date.now,
    setTimeout,
    clearTimeout: (timer) => clearTimeout(timer as number),
    defer: (run) => void setTimeout(run, 0),
    unref: () => undefined,
  });
  const connection = {
    api: {
      coordination: { acquire: async () => ({ release: async () => undefined }) },
      registry: { instances: async () => [own, { ...own, id: 'b', status: 'UP' }] },
      config: { effective: async () => ({ values: inForce, documents: new Map() }) },
      hosts: { evacuations: async () => state },
    },
    config: { namespace: 'shop', application: 'api' },
    connection: { clock, servers: [], close: async () => undefined },
    identity: { name: 'a' },
    subscribe: async (given: SubscribeOptions) => {
      options = given;
      await apply().catch(async (error: unknown) => {
        if (!superseded.signal.aborted || error !== superseded.signal.reason) throw error;
        await given.apply!(releaseOf(2, { PASS: 'next' }), new AbortController().signal);
      });
      return subscription;
    },
  };
  const supervisor = new Supervisor(connection as unknown as OwnConnection, (variables) => {
    children.push(new FakeChild(variables, statuses[Math.min(children.length, statuses.length - 1)]));
    return children.at(-1) as unknown as ChildProcess;
  });
  const release = (values: object): Promise<string> => {
    wanted = releaseOf(wanted.release + 1, values);
    return apply().then(() => 'accepted', String);
  };
  const starts = (): unknown[] => children.map(({ variables }) => variables['PASS']);
  return { children, exited: supervisor.run(), inForce, own, release, starts, state, superseded, supervisor };
}

beforeEach(() => {
  jest.useFakeTimers();
  jest.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
  delete process.env['CORRAL_STOP_TIMEOUT_MS'];
});

it('leaves it to the orchestrator how long a shutdown may take', async () => {
  const { children, exited, supervisor } = supervise(SERVING);
  await pass(5000);
  children[0]!.exitsAfterMs = 11 * MINUTE_MS;
  supervisor.onSignal('SIGTERM');
  await pass(12 * MINUTE_MS);
  expect([await exited, children[0]!.signals]).toEqual([{ code: 0 }, ['SIGTERM']]);
});

it.each([
  [undefined, undefined, ['SIGTERM']],
  ['20000', undefined, ['SIGTERM', 'SIGKILL']],
  [undefined, 'api', ['SIGTERM', 'SIGKILL']],
  ['50000', 'api', ['SIGTERM']],
])(
  'with the stop timeout %s and the service %s, a restart sends %j if a stop takes 40 s',
  async (timeoutMs, service, signals) => {
    if (timeoutMs !== undefined) process.env['CORRAL_STOP_TIMEOUT_MS'] = timeoutMs;
    const { children, release, starts } = supervise({ ...SERVING, service });
    await pass(5000);
    children[0]!.exitsAfterMs = 40_000;
    void release({ PASS: 'new' });
    await pass(MINUTE_MS);
    expect([children[0]!.signals, starts()]).toEqual([signals, ['old', 'new']]);
  },
);

it('does not signal an application again that is stopping for a restart', async () => {
  const { children, release, starts, supervisor } = supervise(SERVING);
  await pass(5000);
  children[0]!.exitsAfterMs = 40_000;
  void release({ PASS: 'new' });
  await pass(5000);
  supervisor.onSignal('SIGTERM');
  await pass(MINUTE_MS);
  expect([children[0]!.signals, starts()]).toEqual([['SIGTERM'], ['old']]);
});

it('passes on each signal that the application has not got from someone else', async () => {
  const { children, supervisor } = supervise(SERVING);
  await pass(5000);
  children[0]!.exitsAfterMs = MINUTE_MS;
  const counts: number[] = [];
  for (const isForGroup of [true, false, false]) {
    supervisor.onSignal('SIGHUP');
    await pass(isForGroup ? 10 : 400);
    children[0]!.tell({ corral: 'signalled', body: 'SIGHUP' });
    await pass(isForGroup ? 1000 : 0);
    counts.push(children[0]!.signals.length);
  }
  expect(counts).toEqual([0, 1, 2]);
});

it.each([
  ['never subscribes', undefined],
  ['never gets calls', { ...SERVING, isReady: false, service: undefined }],
])('restarts an application that %s for a variable', async (_title, status) => {
  const { release, starts, state } = supervise(status);
  await pass(MINUTE_MS);
  const outcome = release({ PASS: 'new' });
  await pass(MINUTE_MS);
  expect([await outcome, starts(), state.isHealthy]).toEqual(['accepted', ['old', 'new'], true]);
});

it('only delivers a live value to an application that never subscribes', async () => {
  const { release, starts, state } = supervise(undefined);
  await pass(MINUTE_MS);
  await release({ PASS: 'old', page: { size: 1 } });
  expect([starts(), state.reservations]).toEqual([['old'], { isUnconfirmed: true, hiddenVariables: [] }]);
});

it('returns to the previous variables if a ready application is no longer ready, and keeps it running even so', async () => {
  const { children, release, starts } = supervise(SERVING, { ...SERVING, isReady: false });
  await pass(5000);
  const outcome = release({ PASS: 'new' });
  await pass(5 * MINUTE_MS);
  expect([await outcome, starts()]).toEqual([expect.stringContaining('not ready within'), ['old', 'new', 'old']]);
  expect(children[2]!.signals).toEqual([]);
});

it('returns to the previous variables if a service starts, but never registers again', async () => {
  const { release, starts } = supervise(SERVING, { ...SERVING, service: undefined }, SERVING);
  await pass(5000);
  const outcome = release({ PASS: 'new' });
  await pass(3 * MINUTE_MS);
  expect([await outcome, starts()]).toEqual([expect.stringContaining('not ready within'), ['old', 'new', 'old']]);
});

it('restarts a drained replica only when it is enabled', async () => {
  const { own, release, starts, state } = supervise(SERVING);
  await pass(5000);
  own.status = 'DRAINING';
  void release({ PASS: 'new' });
  await pass(MINUTE_MS);
  expect([starts(), state.reservations.restartReason?.error]).toEqual([['old'], expect.stringContaining('enable')]);
  own.status = 'UP';
  await pass(10_000);
  expect(starts()).toEqual(['old', 'new']);
});

it('restarts an evacuated replica at once', async () => {
  const { own, release, starts, state } = supervise(SERVING);
  await pass(5000);
  own.status = 'DRAINING';
  state.evacuations.push({ host: 'web-1' });
  void release({ PASS: 'new' });
  await pass(3000);
  expect(starts()).toEqual(['old', 'new']);
});

it.each([
  ['subscribed', SERVING],
  ['unsubscribed', undefined],
])(
  'reports an application that is %s as blocked, but still healthy, while it is silent for long',
  async (_title, status) => {
    const { children, state } = supervise(status);
    await pass(MINUTE_MS);
    const health: boolean[] = [];
    for (const isBlocked of [true, true, false]) {
      children[0]!.isBlocked = isBlocked;
      await pass(3500);
      health.push(!state.isBlocked);
      expect(state.isHealthy).toBe(true);
    }
    expect(health).toEqual([true, false, true]);
  },
);

it('signals a blocked application, which cannot drain', async () => {
  const { children, supervisor } = supervise(SERVING);
  await pass(5000);
  children[0]!.isBlocked = true;
  supervisor.onSignal('SIGTERM');
  await pass(7000);
  expect(children[0]!.signals).toEqual(['SIGTERM']);
});

it('does not start a release that was aborted while the application stopped', async () => {
  const { children, release, starts, superseded } = supervise(SERVING);
  await pass(5000);
  children[0]!.exitsAfterMs = 10_000;
  void release({ PASS: 'new' });
  await pass(5000);
  superseded.abort(new ReleaseWithdrawnError());
  await pass(15_000);
  expect(starts()).toEqual(['old', 'old']);
});

it('leaves a drained replica alone that has registered, but never subscribes', async () => {
  const { own, release, starts } = supervise({ ...SERVING, service: 'unsubscribed' });
  await pass(MINUTE_MS);
  own.status = 'DRAINING';
  void release({ PASS: 'new' });
  await pass(MINUTE_MS);
  expect(starts()).toEqual(['old']);
  own.status = 'UP';
  await pass(10_000);
  expect(starts()).toEqual(['old', 'new']);
});

it.each([
  ['withdrawn', new ReleaseWithdrawnError('withdrawn'), 1000],
  ['replaced', new Error('replaced'), MINUTE_MS],
])('ends a first start that hangs once its release is %s', async (_name, reason, withinMs) => {
  const { children, starts, superseded } = supervise({ ...SERVING, hasStarted: false }, SERVING);
  await pass(1.1 * MINUTE_MS);
  superseded.abort(reason);
  await pass(withinMs + 1000);
  expect([children[0]!.signals, starts()]).toEqual([['SIGTERM'], ['old', 'next']]);
});

it('lets a long first start go on after a release that changes no variable', async () => {
  const { children, inForce, superseded } = supervise({ ...SERVING, hasStarted: false });
  Object.assign(inForce, { PASS: 'old', cart: { limit: 2 } });
  await pass(1000);
  superseded.abort();
  await pass(5 * MINUTE_MS);
  expect(children.map(({ signals }) => signals)).toEqual([[]]);
});

it('does not wait ten minutes for an application that hangs in its start and in its shutdown', async () => {
  const { children, release, starts } = supervise(SERVING, { ...SERVING, service: undefined, isReady: false }, SERVING);
  await pass(5000);
  void release({ PASS: 'bad' });
  await pass(MINUTE_MS);
  children[1]!.exitsAfterMs = 20 * MINUTE_MS;
  await pass(2 * MINUTE_MS);
  expect([children[1]!.signals, starts()]).toEqual([
    ['SIGTERM', 'SIGKILL'],
    ['old', 'bad', 'old'],
  ]);
});

it('rejects a release on which a worker hangs before it connects, because its predecessor did connect', async () => {
  const worker = { ...SERVING, service: undefined, isReady: false };
  const { release, starts } = supervise(worker, undefined, worker);
  await pass(5000);
  const outcome = release({ PASS: 'bad' });
  await pass(3 * MINUTE_MS);
  expect([await outcome, starts()]).toEqual([expect.stringContaining('not ready within'), ['old', 'bad', 'old']]);
});
