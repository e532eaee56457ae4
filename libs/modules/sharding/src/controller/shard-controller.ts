import { type CallOptions, type Client, ClientClosedError, type Fence, FencedError, ops } from '@corral/client';
import { checkOptionNames, logWarnings } from '@corral/client/internal';
import { describeError, type Logger, type OptionNames } from '@corral/primitives';
import { Election, type Grant } from '@corral/recipes';
import { keepTrying, onAbort, pause, type RetryPolicy } from '@corral/timing';
import { partChanges } from '../encoding/assignment-parts.js';
import { shardsOf } from '../keys/shards-of.js';
import type { Assignment, Replica } from '../model/assignment.js';
import { controllerStep, type LastPlan } from '../protocol/controller-step.js';
import type { ControllerRecord, GroupState, Order } from '../protocol/group-state.js';
import { holdingsOrdered } from '../protocol/ownerships.js';
import { type RecordChange, recordChanges } from '../protocol/record-changes.js';
import { encodeOrder, encodeRoster } from '../znodes/data.js';
import { type GroupLocation, Layout } from '../znodes/layout.js';
import { GroupView } from './group-view.js';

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

/** A request may have 1 MiB. */
const REQUEST_BYTES_MAX = 500_000;

/** A znode and what it is to hold; without data, it goes. */
type Write = readonly [path: string, data: Buffer | undefined];

/** Writes what a controller decides, in few requests, and writes it again when another program has changed it. */
class RecordWriter {
  readonly #client: Client;
  readonly #layout: Layout;
  readonly #fence: Fence;
  /** What the znodes of the group hold, those of operators included. */
  readonly #written: Map<string, Buffer>;

  constructor(client: Client, layout: Layout, fence: Fence, view: GroupView) {
    this.#client = client;
    this.#layout = layout;
    this.#fence = fence;
    this.#written = new Map(view.kept());
  }

  /** @throws FencedError when another controller has taken over */
  async write(changes: readonly RecordChange[]): Promise<void> {
    await this.#send(changes.flatMap((change) => this.#encode(change)));
  }

  /** Writes again what an operator has deleted or damaged. */
  async repair(view: GroupView): Promise<void> {
    // What operators have changed is valid, unless it cannot be read.
    for (const [path, data] of view.decided()) this.#written.set(path, data);
    const isChanged = ([path, data]: Write): boolean => view.dataOf(path)?.equals(data!) !== true;
    const suspects = [...this.#written].filter(isChanged);
    if (suspects.length === 0) return;
    await view.caughtUp(suspects.map(([path]) => path));
    const damaged = suspects.filter(isChanged);
    for (const [path] of damaged) if (view.dataOf(path) === undefined) this.#written.delete(path);
    await this.#send(damaged);
  }

  #encode(change: RecordChange): Write[] {
    const layout = this.#layout;
    switch (change.kind) {
      case 'assignment':
        return this.#encodeAssignment(change);
      case 'roster':
        return [[layout.roster, encodeRoster(change.roster)]];
      case 'order':
        return [[layout.order(change.worker), change.order && encodeOrder(change.order)]];
    }
  }

  #encodeAssignment({ after, before }: RecordChange & { readonly kind: 'assignment' }): Write[] {
    const { assignment } = this.#layout;
    // Another number of shards can be divided otherwise: then all parts are written, and no part of the old division stays.
    const isDivided = before.length === after.length;
    const { deleted, written } = partChanges(isDivided ? before : [], after);
    const writes = new Map<string, Buffer | undefined>();
    for (const name of deleted) writes.set(`${assignment}/${name}`, undefined);
    if (!isDivided) {
      for (const path of this.#written.keys()) if (path.startsWith(`${assignment}/`)) writes.set(path, undefined);
    }
    for (const [name, data] of written) writes.set(`${assignment}/${name}`, data);
    return [...writes];
  }

  async #send(writes: readonly Write[]): Promise<void> {
    for (let from = 0; from < writes.length;) {
      let to = from;
      let sizeBytes = 0;
      do sizeBytes += writes[to++]![1]?.length ?? 0;
      while (to < writes.length && sizeBytes + (writes[to]![1]?.length ?? 0) <= REQUEST_BYTES_MAX);
      await this.#sendAtOnce(writes.slice(from, to));
      from = to;
    }
  }

  async #sendAtOnce(writes: readonly Write[]): Promise<void> {
    const changes = writes.map(([path, data]) => {
      if (data === undefined) return ops.delete(path);
      return this.#written.has(path) ? ops.set(path, data) : ops.create(path, data);
    });
    await this.#client.multi(changes, { fence: this.#fence });
    for (const [path, data] of writes) {
      if (data === undefined) this.#written.delete(path);
      else this.#written.set(path, data);
    }
  }
}

/**
 * The record that a new controller begins with. Operators may have deleted or damaged znodes of the last one: then what workers report stands for their orders, and
 * what they were told to be for the assignment, so that no shard moves for that.
 */
function recoverRecord(
  record: ControllerRecord,
  workers: GroupState['workers'],
  shards: readonly string[],
): ControllerRecord {
  const orders = new Map<string, Order>(record.orders);
  for (const [id, { holdings, session }] of workers) {
    if (orders.get(id)?.session !== session && holdings.size > 0) orders.set(id, { session, holdings });
  }
  const known = new Set(record.assignment.map(({ shard }) => shard));
  const lost = shards.filter((shard) => !known.has(shard));
  const replicas = new Map<string, Replica[]>(lost.map((shard) => [shard, []]));
  for (const [id, worker] of workers) {
    for (const [shard, { role }] of holdingsOrdered(orders.get(id), worker))
      replicas.get(shard)?.push({ worker: id, role });
  }
  const recovered: Assignment = [...replicas].flatMap(([shard, held]) =>
    held.length > 0 ? [{ shard, replicas: held }] : [],
  );
  const assignment = recovered.length === 0 ? record.assignment : [...record.assignment, ...recovered];
  return { ...record, orders, assignment };
}
