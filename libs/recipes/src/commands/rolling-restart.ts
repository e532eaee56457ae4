import { randomUUID } from 'node:crypto';
import {
  type CallOptions,
  CallTimeoutError,
  type Client,
  ClientClosedError,
  InvalidOptionError,
  NoNodeError,
} from '@corral/client';
import {
  CALL_OPTIONS,
  checkFunction,
  checkOptionNames,
  checkPositive,
  onAbort,
  type OptionNames,
  unlessAborted,
  withinTimeout,
} from '@corral/client/internal';
import { childPath } from '@corral/model';
import { Election } from '../election/election.js';
import type { Grant } from '../grant/grant.js';
import type { Group } from '../membership/group.js';
import { pauseWhileOpen } from '../pause.js';
import { InvalidEventError, StateMachine } from '../state-machine/state-machine.js';
import { Commands, membersOf } from './commands.js';
import { changeRestart, IDLE, type RestartEvent, type RestartStatus } from './restart-status.js';

const BATCH_TIMEOUT_MS = 600_000;
const HEALTH_INTERVAL_MS = 1000;
/** Every transition has the lists of all members. */
const HISTORY_MAX = 10;

export interface RollingRestartOptions {
  /**
   * Whether these members are healthy; polled every second until true. Then the next batch begins. An error counts as no. By default a member
   * counts as healthy when its new process serves.
   */
  readonly isHealthy?: (members: readonly string[], signal: AbortSignal) => Promise<boolean> | boolean;
  /** The restart pauses if a batch is not restarted and healthy after this long; 10 minutes by default. */
  readonly batchTimeoutMs?: number;
}

export interface StartOptions extends CallOptions {
  /** How many members restart at once; 1 by default. */
  readonly batchSize?: number;
}

const OPTIONS: OptionNames<RollingRestartOptions> = { isHealthy: true, batchTimeoutMs: true };
const START_OPTIONS: OptionNames<StartOptions> = { ...CALL_OPTIONS, batchSize: true };

/**
 * Restarts the members of a group, some at a time. Its state is on the servers: one of the processes that call `coordinate` goes through the batches, and
 * another one continues when it dies.
 *
 * ```ts
 * const restart = new RollingRestart(client, '/restarts/indexers');
 * await restart.start(group, { batchSize: 2 });
 * ```
 *
 * Limits: a supervisor must start the processes again.
 */
export class RollingRestart {
  readonly path: string;
  readonly #client: Client;
  readonly #machine: StateMachine<RestartStatus, RestartEvent>;
  readonly #commands: Commands<'restart'>;
  readonly #isHealthy: NonNullable<RollingRestartOptions['isHealthy']>;
  readonly #batchTimeoutMs: number;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: RollingRestartOptions = {}) {
    const { batchTimeoutMs = BATCH_TIMEOUT_MS, isHealthy = () => true } = checkOptionNames(options, OPTIONS);
    this.path = path;
    this.#client = client;
    // One batch at a time: an older command is what a coordinator has left that died.
    this.#commands = new Commands(client, path, { commandsMax: 1 });
    this.#machine = new StateMachine<RestartStatus, RestartEvent>(client, childPath(path, 'status'), {
      initial: IDLE,
      transition: changeRestart,
      historyMax: HISTORY_MAX,
    });
    this.#isHealthy = checkFunction('isHealthy', isHealthy);
    this.#batchTimeoutMs = checkPositive('batchTimeoutMs', batchTimeoutMs);
  }

  /**
   * Begins to restart all that are members of a group now, or members by their ids.
   * @throws InvalidEventError while another restart is in progress; InvalidOptionError, ForeignZnodeError, CallTimeoutError, the signal's reason
   */
  async start(to: Group | readonly string[], options: StartOptions = {}): Promise<void> {
    const { batchSize = 1, ...call } = checkOptionNames(options, START_OPTIONS);
    checkPositive('batchSize', batchSize);
    const members = await membersOf(to, call);
    if (members.length === 0) throw new InvalidOptionError('to', 'must have at least one member');
    await this.#machine.send({ type: 'start', members, batchSize }, call);
  }

  /** Begins no further batch until `resume`. @throws InvalidEventError if no restart is in progress, as `resume` and `abort` do */
  async pause(call?: CallOptions): Promise<void> {
    await this.#machine.send({ type: 'pause' }, call);
  }

  /** Resumes the restart, also after a failed batch. */
  async resume(call?: CallOptions): Promise<void> {
    await this.#machine.send({ type: 'resume' }, call);
  }

  /** Ends it. Members that have not begun to restart do not. */
  async abort(call?: CallOptions): Promise<void> {
    const { batch } = await this.#machine.send({ type: 'abort' }, call);
    if (batch !== undefined) await this.#commands.delete(batch, call);
  }

  /** The progress of the last restart. */
  status(call?: CallOptions): Promise<RestartStatus> {
    return this.#machine.state(call);
  }

  /** The status now, unless it is idle, then after each change, across reconnects and sessions. */
  async *watch(call?: Pick<CallOptions, 'signal'>): AsyncIterable<RestartStatus> {
    for await (const { state } of this.#machine.watch(call)) yield state;
  }

  /**
   * Restarts this member when its turn comes: `restart` has to end the process. The next process that serves the member thereby confirms the restart,
   * so it has to call this when it is ready to work.
   * @throws the signal's reason; ForeignZnodeError, ClientClosedError
   */
  async serve(member: string, restart: () => unknown, options?: Pick<CallOptions, 'signal'>): Promise<never> {
    checkFunction('restart', restart);
    return this.#commands.serve(
      member,
      async (_, { isTakeover, signal }) => {
        if (isTakeover) return;
        await restart();
        // The answer is that of the next process.
        await aborted(signal);
      },
      options,
    );
  }

  /**
   * Goes through the batches of every restart while no other process does. Let several processes call it; members can, too.
   * @throws the signal's reason; ForeignZnodeError, ClientClosedError
   */
  coordinate(options?: Pick<CallOptions, 'signal'>): Promise<never> {
    const election = new Election(this.#client, childPath(this.path, 'coordinators'));
    return election.run(async (grant): Promise<never> => {
      for await (const _ of this.#machine.watch({ signal: grant.signal })) await this.#restartAll(grant);
      grant.throwIfLost();
      throw new ClientClosedError(`coordinate ${this.path}`);
    }, options);
  }

  /** One batch after the other, until the restart is paused or ends. */
  async #restartAll({ fence, signal }: Grant): Promise<void> {
    const send = (event: RestartEvent): Promise<RestartStatus> => this.#machine.send(event, { fence, signal });
    for (;;) {
      let status = await this.status({ signal });
      if (status.state !== 'running') return;
      try {
        if (status.restarting.length === 0) status = await send({ type: 'begin-batch', batch: randomUUID() });
        const event = await this.#restartBatch(status, signal);
        await send(event);
        if (event.type === 'end-batch') await this.#commands.delete(event.batch, { signal });
      } catch (error) {
        // An operator was faster, and has aborted the restart.
        if (!(error instanceof InvalidEventError || error instanceof NoNodeError)) throw error;
      }
    }
  }

  /** Sends the command of the batch, unless a former coordinator has, and waits until its members are back and healthy. */
  async #restartBatch({ batch = '', restarting }: RestartStatus, signal: AbortSignal): Promise<RestartEvent> {
    const timeoutMs = this.#batchTimeoutMs;
    let problem = 'not restarted';
    try {
      return await withinTimeout(this.#client.lifetime, `restart ${batch}`, { signal, timeoutMs }, async (call) => {
        await this.#commands.send('restart', restarting, { ...call, id: batch });
        const failed: Record<string, string> = {};
        for (const [member, outcome] of await this.#commands.collect(batch, call)) {
          if (outcome.status === 'failed') failed[member] = outcome.error;
        }
        if (Object.keys(failed).length > 0) return { type: 'end-batch', batch, failed };
        for (;;) {
          problem = await unlessAborted(this.#findProblem(restarting, call.signal), call.signal);
          if (problem === '') return { type: 'end-batch', batch, failed };
          await pauseWhileOpen(this.#client, HEALTH_INTERVAL_MS, call.signal);
        }
      });
    } catch (error) {
      if (!(error instanceof CallTimeoutError)) throw error;
      return { type: 'pause', reason: `${restarting.join(', ')}: ${problem} after ${timeoutMs} ms` };
    }
  }

  /** Empty if the members are healthy. */
  async #findProblem(members: readonly string[], signal: AbortSignal): Promise<string> {
    try {
      return (await this.#isHealthy(members, signal)) ? '' : 'not healthy';
    } catch (error) {
      return `not healthy (${error instanceof Error ? error.message : String(error)})`;
    }
  }
}

/** Rejects when the signal aborts. */
const aborted = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => {
    onAbort(signal, () => {
      reject(signal.reason as Error);
    });
  });
