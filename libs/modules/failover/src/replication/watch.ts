import { NoNodeError } from '@corral/client';
import { undefinedIfMissing } from '@corral/client/internal';
import { decodeRecord, describeError, encodeRecord } from '@corral/primitives';
import type { Observation } from '../database/lifecycle.js';
import { isPosition, reported } from '../database/position.js';
import type { ReplicaRole } from '../database/replica-state.js';
import { TIMELINES_MAX } from './history.js';
import { type ReplicaContext, type ReplicaProgress, REPORT_INTERVAL_MS } from './replica-context.js';
import { type Sightings, withObservation } from './sightings.js';

const PROBLEMS: Partial<Record<Observation['state'], string>> = {
  stopped: 'its database is not running',
  empty: 'it has no database',
};

/** Reports what an operator makes of the database in maintenance mode, and changes nothing. It runs until the signal aborts. */
export async function watchDatabase(
  context: ReplicaContext,
  onRole: (role: ReplicaRole) => void,
  signal: AbortSignal,
): Promise<void> {
  const { lifecycle, znode } = context;
  await lifecycle.letGo?.({});
  context.log('warn', 'only watching the database: the group is in maintenance mode', {});
  const store = new SightingStore(context);
  let sightings: Sightings | undefined;
  for (;;) {
    let seen: Observation | undefined;
    let problem: string | undefined;
    try {
      seen = await context.bounded(context.inspectTimeoutMs, signal, async (limit) => lifecycle.observe?.(limit));
      problem = seen && PROBLEMS[seen.state];
      sightings ??= await context.bounded(context.inspectTimeoutMs, signal, (limit) => store.read(limit));
      if (seen !== undefined) sightings = withObservation(sightings, seen);
    } catch (error) {
      problem = `failed to observe its database: ${describeError(error)}`;
    }
    signal.throwIfAborted();
    const role = roleOf(seen);
    onRole(role);
    const history = seen?.history?.slice(-TIMELINES_MAX).map(reported);
    const hasReusedTimeline = sightings?.hasReusedTimeline;
    // A database whose earlier sightings could not be read must not be handed back unchecked.
    const state = seen !== undefined && sightings !== undefined ? seen.state : 'unknown';
    const watched = { state, system: seen?.system, history, hasReusedTimeline, left: sightings?.left } as const;
    const report = { role, position: seen?.position && reported(seen.position), watched };
    if (seen !== undefined && sightings !== undefined) store.save(sightings, report, signal);
    context.report(report);
    znode.update({ databaseProblem: problem });
    await context.pause(REPORT_INTERVAL_MS, signal);
  }
}

function roleOf(seen: Observation | undefined): ReplicaRole {
  if (seen?.state === 'standby') return seen.isStreaming === true ? 'standby' : 'joining';
  return seen?.state === 'primary' ? 'primary' : 'starting';
}

/** `sinceMs` identifies the maintenance, because a znode stays behind if an operator ends a maintenance by deleting its marker. */
type StoredSightings = Sightings & { readonly sinceMs?: number };

/**
 * Keeps a candidate's sightings in the ensemble. They must outlast a restart of the candidate, and a file would not do either, because a snapshot of
 * the whole host puts the file back together with the database.
 */
class SightingStore {
  readonly #context: ReplicaContext;
  readonly #path: string;
  #stored: string | undefined;
  #isWriting = false;

  constructor(context: ReplicaContext) {
    this.#context = context;
    this.#path = context.view.layout.sightingsOf(context.settings.id);
  }

  get #sinceMs(): number | undefined {
    return this.#context.view.state.maintenance?.sinceMs;
  }

  /** Reads what an earlier process of this candidate has seen during the current maintenance. */
  async read(signal: AbortSignal): Promise<Sightings> {
    const znode = await this.#context.client.get(this.#path, { signal }).catch(undefinedIfMissing);
    const stored = decodeRecord<StoredSightings>(znode?.data.toString('utf8') ?? '');
    if (stored === undefined || stored.sinceMs !== this.#sinceMs) return {};
    const { hasReusedTimeline, highest, left, restored, system } = stored;
    return {
      system,
      highest: isPosition(highest) ? highest : undefined,
      left: isPosition(left) ? left : undefined,
      restored: isPosition(restored) ? restored : undefined,
      hasReusedTimeline,
    };
  }

  /** Writes in the background, so that the database is still watched while the ensemble is unreachable. The next call repeats a failed write. */
  save(sightings: Sightings, report: ReplicaProgress, signal: AbortSignal): void {
    const { address } = this.#context.settings;
    // The report of a primary is stored too, so that clients keep their route while its agent is stopped.
    const primary = report.role === 'primary' ? { address, replication: report } : undefined;
    const data = encodeRecord({ ...sightings, primary, sinceMs: this.#sinceMs });
    if (data === this.#stored || this.#isWriting) return;
    this.#isWriting = true;
    this.#write(data, signal)
      .then(() => (this.#stored = data))
      .catch(() => undefined)
      .finally(() => (this.#isWriting = false));
  }

  async #write(data: string, signal: AbortSignal): Promise<void> {
    const { client } = this.#context;
    try {
      await client.set(this.#path, data, { signal });
    } catch (error) {
      if (!(error instanceof NoNodeError)) throw error;
      await client.create(this.#path, data, { createParents: true, signal });
    }
  }
}
