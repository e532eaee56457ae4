import { type CallOptions, type Client, ClientClosedError, FencedError } from '@corral/client';
import { checkOptionNames, logWarnings, type OptionNames } from '@corral/client/internal';
import { describeError, type Logger } from '@corral/primitives';
import { Election, type Grant } from '@corral/recipes';
import { keepTrying, onAbort, pause, type RetryPolicy } from '@corral/timing';
import { shardsOf } from '../keys/shards-of.js';
import { controllerStep, type LastPlan } from '../protocol/controller-step.js';
import type { ControllerRecord } from '../protocol/group-state.js';
import { recordChanges } from '../protocol/record-changes.js';
import { recoverRecord } from '../protocol/recover-record.js';
import { type GroupLocation, Layout } from '../znodes/layout.js';
import { GroupView } from './group-view.js';
import { RecordWriter } from './record-writer.js';

/** After a failure, before this process stands for election again. */
const RETRY_MS = 1000;

export interface ControllerOptions extends GroupLocation {
  /** How other processes see this candidate; `<host name>:<process id>` by default. */
  readonly id?: string;
  readonly logger?: Logger;
  /** Returns the current time in milliseconds since 1970. */
  readonly wallClockMs?: () => number;
}

const OPTIONS: OptionNames<ControllerOptions> = { id: true, logger: true, root: true, wallClockMs: true };

/**
 * Campaigns to be the controller of a group, which divides the shards among the workers. A controller stores each decision in the ensemble
 * before any worker acts on it, so the next controller continues where the last one has stopped.
 */
export class ShardController {
  readonly #client: Client;
  readonly #group: string;
  readonly #layout: Layout;
  readonly #election: Election;
  readonly #logger: Logger;
  readonly #wallClockMs: () => number;

  /** @throws InvalidOptionError */
  constructor(client: Client, group: string, options: ControllerOptions = {}) {
    this.#client = client;
    this.#group = group;
    this.#layout = new Layout(group, checkOptionNames(options, OPTIONS));
    this.#election = new Election(client, this.#layout.controller, { id: options.id });
    this.#logger = options.logger ?? logWarnings;
    this.#wallClockMs = options.wallClockMs ?? client.lifetime.host.clock.wallClockMs;
  }

  /** Runs until the signal aborts or the client is closed. Never rejects: failures are logged, and then another process may be elected. */
  async run({ signal }: Pick<CallOptions, 'signal'> = {}): Promise<void> {
    const retries: RetryPolicy = {
      timers: this.#client.lifetime.timers,
      signal,
      pauseMs: RETRY_MS,
      isEndless: true,
      isFinal: (error) => error instanceof ClientClosedError,
      log: (error) =>
        this.#logger('warn', 'failed to control shards', { group: this.#group, cause: describeError(error) }),
    };
    await keepTrying(retries, () => this.#election.run((grant) => this.#control(grant), { signal }));
  }

  /** Decides and writes, until the grant is lost. After any failure it reads everything anew: the outcome of a write may be unknown. */
  async #control(grant: Grant): Promise<void> {
    const { signal } = grant;
    // What the last controller has written must be in the view.
    await this.#client.sync(this.#layout.root, { signal });
    const view = new GroupView(this.#client, this.#layout);
    const stop = onAbort(signal, view.wake);
    try {
      await view.ready({ signal });
      if (view.definition === undefined) {
        this.#logger('warn', 'waiting for the definition of a group of shards; create it', { group: this.#group });
      }
      await this.#decide(view, grant);
    } catch (error) {
      if (!(error instanceof FencedError)) throw error;
    } finally {
      stop();
      view.close();
    }
  }

  /** Not without a definition: then the group may have been deleted. */
  async #ensureParents(signal: AbortSignal): Promise<void> {
    for (const parent of [this.#layout.assignment, this.#layout.orders]) {
      await this.#client.ensurePath(parent, { mode: 'persistent', parents: 'persistent', signal });
    }
  }

  async #decide(view: GroupView, { fence, signal }: Grant): Promise<void> {
    const writer = new RecordWriter(this.#client, this.#layout, fence, view);
    const { timers } = this.#client.lifetime;
    let written: ControllerRecord | undefined;
    let record: ControllerRecord | undefined;
    let plan: LastPlan | undefined;
    let wakeAtMs = Infinity;
    while (!signal.aborted) {
      if (view.failure !== undefined) throw view.failure;
      const beganMs = timers.nowMs();
      const { definition: group, settings, workers } = view;
      if (group !== undefined && !view.isStale) {
        if (written === undefined) await this.#ensureParents(signal);
        written ??= view.record;
        record ??= recoverRecord(written, workers, shardsOf(group.shards));
        const now = { ms: this.#wallClockMs(), epoch: this.#client.lastZxid };
        const step = controllerStep({ group, settings, workers, record }, now, plan);
        // A large group takes half of the time at most: meanwhile, what workers acknowledge adds up.
        const rested = pause(timers, timers.nowMs() - beganMs, signal).catch(() => undefined);
        const changes = recordChanges(written, step.record);
        if (changes.length > 0) await writer.write(changes);
        else await writer.repair(view);
        await rested;
        ({ plan, record, wakeAtMs } = step);
        written = record;
      }
      await view.changed(wakeAtMs - this.#wallClockMs());
    }
  }
}
