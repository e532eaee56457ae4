import {
  type CallOptions,
  CallTimeoutError,
  type Client,
  ClientClosedError,
  InvalidOptionError,
  NoNodeError,
} from '@corral/client';
import { CALL_OPTIONS, checkFunction, checkOptionNames, checkPositive, withinTimeout } from '@corral/client/internal';
import { childPath } from '@corral/model';
import { messageOf, type OptionNames } from '@corral/primitives';
import { unlessAborted, untilAborted } from '@corral/timing';
import { randomUUID } from 'node:crypto';
import { Election } from '../election/election.js';
import type { Grant } from '../grant/grant.js';
import type { Group } from '../membership/group.js';
import { pauseWhileOpen } from '../pause.js';
import { InvalidEventError, StateMachine } from '../state-machine/state-machine.js';
import { Commands, membersOf } from './commands.js';

const BATCH_TIMEOUT_MS = 600_000;
const HEALTH_INTERVAL_MS = 1000;
/** Only a few transitions are kept, because each holds the lists of all members. */
const HISTORY_MAX = 10;

export interface RollingRestartOptions {
  /**
   * Says whether the members of a batch are healthy. It is polled every second until it returns true, and then the next batch begins. An
   * error counts as false. By default, a member counts as healthy when its new process serves.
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
 * Restarts the members of a group, some at a time. The state of the restart is stored on the servers. One of the processes that call
 * `coordinate` goes through the batches, and another one continues if it dies.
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
    // Only one command is kept, because batches run one at a time. An older command can only be the leftover of a coordinator that died.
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
   * Begins to restart the present members of a group, or the members with the given ids.
   * @throws InvalidEventError while another restart is in progress; InvalidOptionError, ForeignZnodeError, CallTimeoutError, the signal's
   * reason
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

  /** Aborts the restart. Members that have not begun to restart keep running. */
  async abort(call?: CallOptions): Promise<void> {
    const { batch } = await this.#machine.send({ type: 'abort' }, call);
    if (batch !== undefined) await this.#commands.delete(batch, call);
  }

  /** The progress of the last restart. */
  status(call?: CallOptions): Promise<RestartStatus> {
    return this.#machine.state(call);
  }

  /**
   * Yields the present status unless it is idle, and then the status after each change. The watch continues across reconnects and sessions.
   */
  async *watch(call?: Pick<CallOptions, 'signal'>): AsyncIterable<RestartStatus> {
    for await (const { state } of this.#machine.watch(call)) yield state;
  }

  /**
   * Restarts this member when its turn comes, by calling `restart`, which must end the process. The next process confirms the restart by
   * serving the same member, so it must call this method once it is ready to work.
   * @throws the signal's reason; ForeignZnodeError, ClientClosedError
   */
  async serve(member: string, restart: () => unknown, options?: Pick<CallOptions, 'signal'>): Promise<never> {
    checkFunction('restart', restart);
    return this.#commands.serve(
      member,
      async (_, { isTakeover, signal }) => {
        if (isTakeover) return;
        await restart();
        // This process never answers, because the answer must come from its successor.
        await untilAborted(signal);
        signal.throwIfAborted();
      },
      options,
    );
  }

  /**
   * Runs the batches of every restart, while no other process does. Several processes should call it, and the members themselves can.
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

  /** Restarts one batch after the other, until the restart is paused or ends. */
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
        // These errors mean that an operator has aborted the restart meanwhile.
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

  /** Describes what is wrong with the members, or returns an empty string if they are healthy. */
  async #findProblem(members: readonly string[], signal: AbortSignal): Promise<string> {
    try {
      return (await this.#isHealthy(members, signal)) ? '' : 'not healthy';
    } catch (error) {
      return `not healthy (${messageOf(error)})`;
    }
  }
}

// What a rolling restart does next. Pure.

/** A rolling restart as its operator sees it. Each member is in one of the three lists. */
export interface RestartStatus {
  /** The state is `idle` if there has been no restart yet. */
  readonly state: 'idle' | 'running' | 'paused' | 'aborted' | 'completed';
  /** Why the coordinator has paused the restart. */
  readonly reason?: string;
  readonly batchSize: number;
  /** The id of the last batch, which is that of its command. */
  readonly batch?: string;
  readonly waiting: readonly string[];
  /** The members of the batch in progress. They stay in this list, whether restarted or not, until all of them are healthy. */
  readonly restarting: readonly string[];
  readonly restarted: readonly string[];
}

/** What an operator or the coordinator does. */
type RestartEvent =
  | { readonly type: 'start'; readonly members: readonly string[]; readonly batchSize: number }
  | { readonly type: 'pause'; readonly reason?: string }
  | { readonly type: 'resume' | 'abort' }
  | { readonly type: 'begin-batch'; readonly batch: string }
  /** `failed`: the members that could not restart, each with its error. */
  | { readonly type: 'end-batch'; readonly batch: string; readonly failed: Readonly<Record<string, string>> };

const IDLE: RestartStatus = { state: 'idle', batchSize: 1, waiting: [], restarting: [], restarted: [] };

/** The status after the event; `undefined` if the event is not allowed now. */
function changeRestart(status: RestartStatus, event: RestartEvent): RestartStatus | undefined {
  const { batchSize, reason: _, ...rest } = status;
  const isOpen = status.state === 'running' || status.state === 'paused';
  switch (event.type) {
    case 'start':
      if (isOpen) return undefined;
      return { ...IDLE, state: 'running', batchSize: event.batchSize, waiting: event.members };
    case 'pause':
      return isOpen
        ? { ...rest, batchSize, state: 'paused', ...(event.reason && { reason: event.reason }) }
        : undefined;
    case 'resume':
      return isOpen ? { ...rest, batchSize, state: 'running' } : undefined;
    case 'abort':
      return isOpen ? { ...rest, batchSize, state: 'aborted' } : undefined;
    case 'begin-batch': {
      if (status.state !== 'running' || status.restarting.length > 0) return undefined;
      const [restarting, waiting] = [status.waiting.slice(0, batchSize), status.waiting.slice(batchSize)];
      return { ...status, batch: event.batch, restarting, waiting };
    }
    case 'end-batch':
      return event.batch === status.batch ? endBatch(status, event.failed) : undefined;
  }
}

function endBatch(status: RestartStatus, failed: Readonly<Record<string, string>>): RestartStatus | undefined {
  const { restarted, restarting, waiting } = status;
  if (restarting.length === 0) return undefined;
  const next = {
    ...status,
    restarting: [],
    restarted: [...restarted, ...restarting.filter((member) => !Object.hasOwn(failed, member))],
    waiting: [...restarting.filter((member) => Object.hasOwn(failed, member)), ...waiting],
  };
  const reason = Object.entries(failed).map(([member, error]) => `${member} cannot restart: ${error}`);
  if (reason.length === 0) return ended(next);
  return { ...next, state: status.state === 'aborted' ? 'aborted' : 'paused', reason: reason.join('; ') };
}

/** Completed if no member is left. */
const ended = (status: RestartStatus): RestartStatus =>
  status.waiting.length === 0 && status.state !== 'aborted' ? { ...status, state: 'completed' } : status;
