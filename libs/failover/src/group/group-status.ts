import { type CallOptions, type Client, ClientClosedError } from '@corral/client';
import { AsyncQueue, onAbort } from '@corral/client/internal';
import { lagOf, whyNotReady, whyUnsafe } from '../decision/eligibility.js';
import {
  activeIn,
  type Candidate,
  type CandidateReport,
  type Pause,
  type Transition,
} from '../decision/group-state.js';
import { type Readiness, readinessOf } from '../decision/readiness.js';
import { NEW_GROUP } from '../decision/transitions.js';
import { GroupView } from './group-view.js';
import type { Layout } from './layout.js';

/** The active of a group, as others see it. */
export interface Active {
  readonly id: string;
  readonly address?: string;
  /** The fencing token of its grant; it increases with each active. */
  readonly token: number;
  /** Milliseconds since 1970. */
  readonly sinceMs: number;
}

/** How the active, or the last one, replicates. */
export interface ReplicationStatus {
  readonly timeline: number;
  /** How many standbys have each acknowledged write; 0 with asynchronous replication. */
  readonly synchronousCount: number;
  /** The candidates that can be promoted, or count towards a safe promotion. */
  readonly members: readonly string[];
  /** Whether the primary may keep serving while no candidate is listed as active. */
  readonly isFailsafe: boolean;
}

/** A failover group at one moment. */
export interface GroupStatus {
  readonly group: string;
  /** Absent while no candidate is active. */
  readonly active?: Active;
  /** Sorted by id. */
  readonly candidates: readonly Candidate[];
  /** The last 100 changes of the active, the oldest first. */
  readonly transitions: readonly Transition[];
  /** Set while automatic failover is paused. */
  readonly paused?: Pause;
  /** Set once a candidate with a life cycle was promoted. */
  readonly replication?: ReplicationStatus;
  /** Absent only in the answer of a platform of an earlier release, which means unknown. */
  readonly readiness?: Readiness;
  /** Whether the ensemble is unreachable, so that this is the last known state. */
  readonly stale: boolean;
}

export function statusOf(group: string, { isStale, state }: GroupView): GroupStatus {
  const { paused } = state;
  const record = state.record === 'damaged' ? NEW_GROUP : state.record;
  const active = activeIn(state);
  const candidates = state.candidates.map(publicPartOf).map((candidate): Candidate => {
    if (candidate.id === active?.id) return candidate;
    const lag = lagOf(candidate, state, record);
    const ineligible = (active === undefined ? whyUnsafe : whyNotReady)(candidate, state, record);
    return { ...candidate, ...(lag !== undefined && { lag }), ...(ineligible !== undefined && { ineligible }) };
  });
  const replication = record.replication && {
    timeline: record.replication.timeline,
    synchronousCount: record.replication.synchronousCount,
    members: record.replication.members.map(({ id }) => id),
    isFailsafe: record.replication.isFailsafe === true && record.replication.demoted === undefined,
  };
  const { transitions } = record;
  return {
    group,
    active,
    candidates,
    transitions,
    ...(paused && { paused }),
    ...(replication && { replication }),
    readiness: readinessOf(state, record, isStale),
    stale: isStale,
  };
}

function publicPartOf({ afterLoss: _afterLoss, replication, ...candidate }: CandidateReport): Candidate {
  if (replication === undefined) return candidate;
  const { condition, mark: _mark, ...state } = replication;
  const { notes: _notes, ...observed } = condition ?? {};
  return { ...candidate, replication: { ...state, ...(condition && { condition: observed }) } };
}

/** Yields the status now, then the newest after each change. Ends when the signal aborts or the client is closed. */
export async function* watchStatus(
  client: Client,
  layout: Layout,
  group: string,
  { signal }: Pick<CallOptions, 'signal'>,
): AsyncIterable<GroupStatus> {
  const view = new GroupView(client, layout);
  const queue = new AsyncQueue<GroupStatus>({});
  let last = '';
  const look = (): void => {
    if (view.failure !== undefined) queue.end(view.failure instanceof ClientClosedError ? undefined : view.failure);
    if (!view.isFilled) return;
    const status = statusOf(group, view);
    const text = JSON.stringify(status);
    if (text !== last) queue.push(status);
    last = text;
  };
  const stopView = view.onChange(look);
  const stopSignal = onAbort(signal, () => {
    queue.end();
  });
  try {
    for (let next = await queue.next(); next.done !== true; next = await queue.next()) yield next.value;
  } finally {
    stopSignal();
    stopView();
    view.close();
  }
}
