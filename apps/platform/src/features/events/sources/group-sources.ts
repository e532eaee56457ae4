import type { Transition } from '@corral/failover';
import { decodeRecord, hash32 } from '@corral/primitives';
import { decodeJob, hasFailed, jobRecordPathOf, type JobRun } from '@corral/recipes/internal';
import type { Layout } from '@corral/registry/internal';
import { decodeOrder, decodeRoster } from '@corral/sharding/internal';
import { instanceOfRun } from '../../coordination/instance-of-run.js';
import type { InstanceFact } from './instance-facts.js';
import { intact, type Source } from './source.js';

/** After a gap, at most this many transitions of one group are recorded. */
const TRANSITIONS_MAX = 20;
/** If a worker has more shards than this, its fact holds their number instead of their names. */
const SHARDS_KEPT_MAX = 256;
const SHARDS_NAMED_MAX = 8;
const REASON_LENGTH_MAX = 500;

interface ProcessFact {
  readonly host?: string | undefined;
  readonly incarnation?: string | undefined;
}

interface OrderFact {
  readonly count: number;
  readonly hash: number;
  readonly roles?: readonly (readonly [shard: string, role: string])[] | undefined;
}

const candidates: Source<ProcessFact> = {
  pattern: '/failover/*/candidates/*',
  // The znode is read only once, because a database keeps updating its position in it.
  reading: 'once',
  factOf({ data }) {
    const { host, incarnation } = intact(decodeRecord<ProcessFact>(data.toString('utf8')));
    return { host, incarnation };
  },
  describe({ after, before, names: [group, id] }) {
    const about = { subject: { kind: 'failover-group', name: group! }, process: id, ...(after ?? before) } as const;
    return after === undefined
      ? [{ kind: 'failover.candidate_gone', text: `Candidate ${id} is gone`, ...about }]
      : [{ kind: 'failover.candidate_joined', text: `Candidate ${id} joined`, ...about }];
  },
};

export const transitionSource: Source<readonly Transition[]> = {
  pattern: '/failover/*/record',
  factOf: ({ data }) =>
    intact(decodeRecord<{ transitions: Transition[] }>(data.toString('utf8'))).transitions.slice(-TRANSITIONS_MAX),
  describe({ after = [], before = [], names: [group] }, facts) {
    const known = new Set(before.map((transition) => JSON.stringify(transition)));
    return after
      .filter((transition) => !known.has(JSON.stringify(transition)))
      .map(({ activeAtMs, askedBy, cause, from, to }) => ({
        kind: 'failover.activated',
        subject: { kind: 'failover-group', name: group! },
        text: `${to} is active${from === undefined || from === to ? '' : ` instead of ${from}`} (${cause})`,
        atMs: activeAtMs,
        author: askedBy,
        process: to,
        reason: cause,
        ...facts.get<ProcessFact>(`/failover/${group}/candidates/${to}`),
      }));
  },
};

const orders: Source<OrderFact> = {
  pattern: '/sharding/*/orders/*',
  reading: 'budgeted',
  factOf({ data }) {
    const roles = [...intact(decodeOrder(data)).holdings].map(([shard, { role }]) => [shard, role] as const);
    if (roles.length === 0) return undefined;
    const hash = roles.reduce((sum, [shard, role]) => (sum + hash32(`${shard} ${role}`)) | 0, 0);
    return { count: roles.length, hash, roles: roles.length <= SHARDS_KEPT_MAX ? roles : undefined };
  },
  describe({ after, before, names: [group, worker] }, facts) {
    if (after?.hash === before?.hash) return [];
    const hosts = facts.get<(readonly [string, string])[]>(`/sharding/${group}/roster`);
    return [
      {
        kind: 'shards.moved',
        subject: { kind: 'shard-group', name: group! },
        text: `Worker ${worker} ${movesOf(before, after)}`,
        process: worker,
        host: hosts?.find(([id]) => id === worker)?.[1],
      },
    ];
  },
};

const rosters: Source = {
  pattern: '/sharding/*/roster',
  reading: 'budgeted',
  factOf: ({ data }) => decodeRoster(data)?.flatMap(({ host, id }) => (host === undefined ? [] : [[id, host]])),
};

const NO_ORDER: OrderFact = { count: 0, hash: 0, roles: [] };

function movesOf(before = NO_ORDER, after = NO_ORDER): string {
  if (before.roles === undefined || after.roles === undefined)
    return `is assigned ${after.count} shards instead of ${before.count}`;
  const [had, has] = [new Map(before.roles), new Map(after.roles)];
  const moves = {
    'is assigned': after.roles.filter(([shard]) => !had.has(shard)),
    'is no longer assigned': before.roles.filter(([shard]) => !has.has(shard)),
    'has a new role for': after.roles.filter(([shard, role]) => (had.get(shard) ?? role) !== role),
  };
  return Object.entries(moves)
    .filter(([, roles]) => roles.length > 0)
    .map(([verb, roles]) => `${verb} ${shardsText(roles.map(([shard]) => shard))}`)
    .join(', and ');
}

function shardsText(shards: readonly string[]): string {
  if (shards.length > SHARDS_NAMED_MAX) return `${shards.length} shards`;
  return `${shards.length === 1 ? 'shard' : 'shards'} ${shards.join(', ')}`;
}

export const GROUP_ROOTS = ['/failover', '/sharding'];
export const GROUP_SOURCES: readonly Source[] = [candidates, transitionSource, orders, rosters];

/** The fact is the last run that has gone wrong, so the runs that finish cost the timeline nothing. */
export const jobSource = ({ root }: Layout): Source<JobRun> => ({
  pattern: jobRecordPathOf('*'),
  reading: 'budgeted',
  factOf: ({ data }) => {
    const run = decodeJob(data).runs.find(hasFailed);
    // The facts are stored, and the timeline has no use for a stack.
    return run && { ...run, stack: undefined, error: run.error?.slice(0, REASON_LENGTH_MAX) };
  },
  describe: ({ after, before, names: [name = ''] }, facts) => {
    if (after === undefined || after.dueAtMs <= (before?.dueAtMs ?? -1)) return [];
    const { error: reason, process, state } = after;
    const [kind, outcome] =
      state === 'failed'
        ? (['job.failed', `failed on ${process}`] as const)
        : (['job.abandoned', 'was abandoned'] as const);
    const namesakes = [...facts.paths()]
      .filter((path) => path.startsWith(`${root}/`) && path.endsWith(`/${process}`))
      .map((path) => ({ service: path.slice(root.length + 1, -process.length - 1), ...facts.get<InstanceFact>(path) }))
      .filter(({ service }) => !service.includes('/'));
    return [
      {
        kind,
        subject: { kind: 'job', name },
        text: `A run of job ${name} ${outcome}: ${reason ?? 'no reason was given'}`,
        process,
        host: instanceOfRun(name, namesakes)?.host ?? after.host,
        reason,
      },
    ];
  },
});
