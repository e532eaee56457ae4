import { type CallOptions, type Client, type MultiOperation, ops } from '@corral/client';
import { undefinedIfMissing } from '@corral/client/internal';
import { decodeRecord, encodeRecord } from '@corral/primitives';
import type { Layout } from '@corral/registry/internal';
import type { EventKind } from '../../../contract/events/event.js';
import type { EvacuatedHost } from '../../../contract/hosts/responses.js';
import { ProblemError } from '../../../contract/problem.js';
import { eventWrite } from '../../timeline/append-event.js';
import { prepareEvents } from '../../timeline/event-paths.js';
import type { EnsembleClock } from '../ensemble-clock.js';
import {
  type ApprovedStops,
  prepareApprovedStops,
  readApprovedStops,
  writeOfApprovedStops,
} from '../stops/approved-stops.js';

export type Call = Pick<CallOptions, 'signal'>;

/**
 * The stored record of an evacuation. It has the operator's request and what an undo needs. Progress is observed anew each time, so any
 * process can continue the evacuation. All times are by the ensemble's clock.
 */
export interface EvacuationRecord extends EvacuatedHost {
  /** All names and addresses of the host. */
  readonly names: readonly string[];
  /** The names that an operator has added to `host`. Unlike the other `names`, they cannot have passed to another host. */
  readonly givenNames?: readonly string[] | undefined;
  /** The addresses among `names` that processes have used under one host name only; see `Place`. */
  readonly unsharedAddresses?: readonly string[] | undefined;
  readonly minHealthy: number;
  /** In `draining`, instances of the host register as DRAINING. */
  readonly phase: 'moving' | 'draining' | 'undoing';
  /** When the last instance was drained. It is absent while instances are still being drained. */
  readonly drainedAtMs?: number | undefined;
  /** Maps each service to the first time since `drainedAtMs` at which all callers that can confirm had done so. */
  readonly confirmedAtMs?: Readonly<Record<string, number>> | undefined;
  /**
   * The author who has accepted, with `force`, that Corral cannot tell whether the host is safe. A later command without `force` clears
   * this field.
   */
  readonly forcedBy?: string | undefined;
  /** Whether the last attempt to hand over the leadership failed for lack of permission. */
  readonly isHandoverDenied?: boolean;
  /** The instances, as `service/id`, that were DRAINING before the evacuation. They stay DRAINING after an undo. */
  readonly keptInstances: readonly string[];
  /** The shard workers, as `group/id`, that the evacuation has drained. */
  readonly drainedWorkers: readonly string[];
}

export interface StoredEvacuations {
  readonly records: readonly EvacuationRecord[];
  /** The version changes with each admission of an evacuation. It is `undefined` before the first. */
  readonly version: number | undefined;
  readonly stops: ApprovedStops;
}

const TEXTS = { started: 'started', completed: 'completed; it can be switched off', undone: 'was undone' };

/** Stores the records of all evacuations. Each timeline event is written in the same transaction as the change that it reports. */
export class EvacuationRecords {
  constructor(
    private readonly client: Client,
    private readonly layout: Layout,
    private readonly clock: EnsembleClock,
  ) {}

  async read(call: Call): Promise<StoredEvacuations> {
    const { client, clock, layout } = this;
    await client.sync(layout.evacuations, call);
    // The stops are read first. An admission changes their version, so a decision that has missed an evacuation fails when it is written.
    const stops = await readApprovedStops(client, clock, call);
    const list = await client.childrenWithStat(layout.evacuations, call).catch(undefinedIfMissing);
    if (list !== undefined && list.children.length > 0) await clock.compare(call);
    const read = async (name: string): Promise<EvacuationRecord[]> => {
      const path = `${layout.evacuations}/${name}`;
      const znode = await client.getOrUndefined(path, call);
      return znode === undefined ? [] : [recordIn(path, znode.data)];
    };
    return {
      records: (await Promise.all((list?.children ?? []).toSorted().map(read))).flat(),
      version: list?.stat.version,
      stops,
    };
  }

  /** Fails with a version conflict if another evacuation was admitted, or a stop approved, since `seen` was read. */
  async admit(record: EvacuationRecord, seen: StoredEvacuations, call: Call): Promise<void> {
    const { client, layout } = this;
    await client.ensurePath(layout.evacuations, { mode: 'persistent', parents: 'persistent', ...call });
    await prepareApprovedStops(client, call);
    const [path, data] = [layout.evacuation(record.host), encodeRecord(record)];
    const turn = [ops.set(layout.evacuations, '', seen.version ?? 0), writeOfApprovedStops(seen.stops)];
    const known = seen.records.find(({ host }) => host === record.host);
    if (record.forcedBy !== undefined && known?.forcedBy === undefined) {
      await prepareEvents(client);
      turn.push(this.#eventWrite({ ...record, author: record.forcedBy }, 'operator.acted', 'was forced'));
    }
    if (known !== undefined) await client.multi([...turn, ops.set(path, data)], call);
    else await this.#write([...turn, ops.create(path, data)], record, 'started', call);
  }

  async update(record: EvacuationRecord, call: Call): Promise<EvacuationRecord> {
    await this.client.set(this.layout.evacuation(record.host), encodeRecord(record), call);
    return record;
  }

  complete(record: EvacuationRecord, completedAtMs: number, call: Call): Promise<void> {
    const change = ops.set(this.layout.evacuation(record.host), encodeRecord({ ...record, completedAtMs }));
    return this.#write([change], record, 'completed', call);
  }

  remove(record: EvacuationRecord, call: Call): Promise<void> {
    return this.#write([ops.delete(this.layout.evacuation(record.host))], record, 'undone', call);
  }

  async #write(
    changes: MultiOperation[],
    record: EvacuationRecord,
    what: keyof typeof TEXTS,
    call: Call,
  ): Promise<void> {
    await prepareEvents(this.client);
    await this.client.multi([this.#eventWrite(record, `evacuation.${what}`, TEXTS[what]), ...changes], call);
  }

  #eventWrite({ author, host }: EvacuationRecord, kind: EventKind, text: string): MultiOperation {
    const event = {
      author,
      host,
      kind,
      subject: { kind: 'host' as const, name: host },
      text: `Evacuation of ${host} ${text}`,
    };
    return eventWrite(`evacuation/${this.client.lifetime.host.newId()}`, event);
  }
}

/** Decodes a record, and throws if it is damaged, because skipping the record would count its host as available. */
function recordIn(path: string, data: Buffer): EvacuationRecord {
  const record = decodeRecord<EvacuationRecord>(data.toString());
  const lists = [record?.names, record?.keptInstances, record?.drainedWorkers];
  if (typeof record?.host === 'string' && lists.every((list) => Array.isArray(list))) return record;
  throw new ProblemError(
    'conflict',
    `${path} is damaged or from a later release; delete it, and evacuate that host again`,
  );
}
