import { type CallOptions, type Client, ClientClosedError } from '@corral/client';
import { AsyncQueue, onAbort } from '@corral/timing';
import { type ReplicationRecord, reservationIn } from '../database/replica-state.js';
import { lagOf, whyNotReady, whyUnsafe } from '../decision/eligibility.js';
import {
  activeIn,
  type Candidate,
  type CandidateReport,
  type GroupRecord,
  type GroupState,
  type Maintenance,
  type Pause,
  silenceOf,
  type Transition,
} from '../decision/group-state.js';
import { routeInMaintenance } from '../decision/maintenance-route.js';
import { type Readiness, readinessOf } from '../decision/readiness.js';
import { afterLoss } from '../decision/rehearsal.js';
import { endOfTerm, NEW_GROUP } from '../decision/transitions.js';
import { GroupView } from './group-view.js';
import type { Layout } from './layout.js';

/** The active of a group, as others see it. */
export interface Active {
  readonly id: string;
  readonly address?: string;
  /** The named ports on the host of that address, such as `grpc`, if the active is a registered instance. */
  readonly ports?: Readonly<Record<string, number>>;
  /** The fencing token of its grant; it increases with each active. */
  readonly token: number;
  /** Milliseconds since 1970. */
  readonly sinceMs: number;
  /** Set while the process that holds the role is silent. A candidate with the same id is then another process, and a standby. */
  readonly problem?: string;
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
  /** The active candidate. Absent while no candidate is active. */
  readonly active?: Active;
  /** While no candidate is active: when the last one stepped down, or was last known to be alive. Milliseconds since 1970. */
  readonly vacantSinceMs?: number;
  /** All candidates, sorted by id. */
  readonly candidates: readonly Candidate[];
  /** The last 100 changes of the active, the oldest first. */
  readonly transitions: readonly Transition[];
  /** Set while automatic failover is paused. */
  readonly paused?: Pause;
  /**
   * Set in maintenance mode. `active` is then the only server that was promoted by hand, or else the last active while it runs as a
   * primary. Either way, `active` keeps the last active's token.
   */
  readonly maintenance?: Maintenance;
  /** Set once a candidate with a life cycle was promoted. */
  readonly replication?: ReplicationStatus;
  /** Whether the group would survive the loss of its active. */
  readonly readiness?: Readiness;
  /** Whether the ensemble is unreachable, so that this is the last known state. */
  readonly stale: boolean;
}

export function statusOf(group: string, { isStale, state }: GroupView): GroupStatus {
  const { maintenance, paused } = state;
  const record = state.record === 'damaged' ? NEW_GROUP : state.record;
  const active = holderIn(state) ?? activeInMaintenance(state, record);
  // Standbys that stay with a primary detach when an operator forces a failover, so they are judged by what they would answer then.
  const isKept = active === undefined && state.candidates.some(({ replication }) => replication?.keepsPrimary);
  const judged = isKept ? afterLoss(state, record) : state;
  const candidates = state.candidates.map((report): Candidate => {
    const candidate = publicPartOf(report);
    if (candidate.id === active?.id) return candidate;
    const lag = lagOf(report, state, record);
    const whyIneligible = active === undefined && maintenance === undefined ? whyUnsafe : whyNotReady;
    const ineligible = whyIneligible(judged.candidates.find(({ id }) => id === report.id) ?? report, judged, record);
    return { ...candidate, ...(lag !== undefined && { lag }), ...(ineligible !== undefined && { ineligible }) };
  });
  const replication = record.replication && {
    timeline: record.replication.timeline,
    synchronousCount: record.replication.synchronousCount,
    members: record.replication.members.map(({ id }) => id),
    isFailsafe: mayServeWithoutGrant(record.replication, state),
  };
  const { transitions } = record;
  const vacantSinceMs = active === undefined ? endOfTerm(record, state.candidates) : undefined;
  return {
    group,
    active,
    ...(vacantSinceMs !== undefined && { vacantSinceMs }),
    candidates,
    transitions,
    ...(paused && { paused }),
    ...(maintenance && { maintenance }),
    ...(replication && { replication }),
    readiness: readinessOf(state, record, isStale),
    stale: isStale,
  };
}

function holderIn(state: GroupState): Active | undefined {
  const [active, problem] = [activeIn(state), silenceOf(state)];
  if (active === undefined) return undefined;
  const { aliveAtMs: _aliveAtMs, incarnation: _incarnation, leaseMs: _leaseMs, ...shown } = active;
  return { ...shown, ...(problem !== undefined && { problem }) };
}

function activeInMaintenance(state: GroupState, record: GroupRecord): Active | undefined {
  const { lastActive } = record;
  const primary = state.maintenance && routeInMaintenance(state, record);
  if (primary === undefined) return undefined;
  const sinceMs = primary.id === lastActive?.id ? lastActive.sinceMs : primary.changedAtMs;
  return { id: primary.id, address: primary.address, token: lastActive?.token ?? 0, sinceMs };
}

function mayServeWithoutGrant(record: ReplicationRecord, { maintenance }: GroupState): boolean {
  if (maintenance !== undefined || reservationIn(record) !== undefined) return true;
  return (record.isFailsafe === true || record.mayOutlastGrant === true) && record.demoted === undefined;
}

function publicPartOf(report: CandidateReport): Candidate {
  const {
    afterLoss: _afterLoss,
    hasPassedAsStandby: _hasPassed,
    isHandingOver: _isHandingOver,
    lostTerm: _lostTerm,
    replication,
    restart: _restart,
    ...candidate
  } = report;
  if (replication === undefined) return candidate;
  const {
    abilities: _abilities,
    condition,
    failsafeKey: _failsafeKey,
    isCutOff: _isCutOff,
    isSlow: _isSlow,
    keepsPrimary: _keepsPrimary,
    keptToken: _keptToken,
    storedOffset: _storedOffset,
    lastWrite: _lastWrite,
    mark: _mark,
    received: _received,
    reload: _reload,
    watched: _watched,
    ...state
  } = replication;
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
  const view = GroupView.of(client, layout);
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
