import type { GroupList, GroupView } from '@corral/api';
import type {
  Active,
  Candidate,
  Condition,
  Pause,
  Readiness,
  ReplicaState,
  ReplicationStatus,
  ReportedPosition,
  Transition,
} from '@corral/failover';
import {
  choice,
  flag,
  list,
  number,
  optional,
  part,
  record,
  type Schema,
  text,
  timeMs,
  whole,
} from '../../../core/openapi/schema.js';
import type { EventKind } from '../../../transport/http/openapi/response.decorators.js';

const candidateId = (description: string): Schema<string> => text(description, { example: 'db-1' });
const address = optional(text('Where clients reach it', { example: '10.0.0.1:5432' }));

export const transition = record<Transition>('FailoverTransition', 'A change of the active', {
  from: optional(candidateId('The old active')),
  to: candidateId('The new active'),
  cause: choice('Reason', {
    'first-start': 'the group had no active before',
    restart: 'the last active is active again',
    crash: 'the session of the old active ended, or its action failed',
    unhealthy: 'its health check failed',
    shutdown: 'it shut down gracefully',
    switchover: 'an operator asked for it',
    failover: 'an operator forced it',
    'fail-back': 'a candidate with a higher priority was healthy for long enough',
  }),
  askedBy: optional(text('The operator', { example: 'ada' })),
  oldActive: optional(
    choice('How the time of the old active ended', {
      stopped: 'gracefully',
      fenced: 'it was fenced, or an operator confirmed that it is',
      unfenced: 'it was not fenced: there is no hook, or it failed and the policy was to proceed',
    }),
  ),
  beganAtMs: timeMs('When the old active began to step down, or its loss was noticed'),
  activeAtMs: timeMs('When the new active began'),
});

const position = (description: string): Schema<ReportedPosition> =>
  part<ReportedPosition>(description, {
    timeline: whole('Grows with each promotion', { example: 3 }),
    offset: text('A 64-bit number in decimal', { example: '50331744' }),
  });

const condition = part<Omit<Condition, 'notes'>>(
  'What its agent has observed and could not repair; missing until the database was examined',
  {
    unready: optional(text('Why this database would not do its part in a failover')),
    warnings: optional(list('What an operator should know', text('A warning'))),
    acknowledgingCount: optional(whole('For a primary: how many standbys it counts for a commit now')),
    notSynchronous: optional(text('For a primary: why acknowledged writes may be on too few standbys')),
    timelineMax: optional(whole('The highest timeline that its database knows of')),
  },
);

const readiness = part<Readiness>('Whether the group would survive the loss of its active now; missing means unknown', {
  state: choice('The verdict', {
    ready: 'a failover would succeed',
    'not-ready': 'a failover would fail, or could lose acknowledged writes',
    unknown: 'nothing speaks against it, but some evidence is missing',
  }),
  reasons: list('Why it is not ready', text('A reason', { example: 'automatic failover is paused' })),
  commitsBlocked: optional(text("Why the primary's commits are waiting")),
  notSynchronous: optional(text('Why acknowledged writes may be on fewer standbys than synchronousCount')),
  warnings: list('What an operator should know, although it prevents no failover', text('A warning')),
});

const replicaState = part<ReplicaState>('Its database, if it has a life cycle', {
  role: choice('Role', {
    starting: 'it is starting, stopping or down',
    primary: 'it accepts writes',
    standby: 'it receives data from the active',
    joining: 'it does not receive data from the active yet',
    detached: 'it waits for the next active',
  }),
  position: optional(position('How far its data has come')),
  joined: optional(whole('The timeline of the active whose history it shares')),
  detachedFrom: optional(whole('The token of the active from which it accepts no more data')),
  isComplete: optional(flag('It has no position, but everything that it wrote as the primary')),
  activePosition: optional(position('The last position that it saw the active report')),
  isHeldOver: optional(flag('It has lost its grant, and is still primary in failsafe mode')),
  isForeign: optional(flag('It is a standby of a primary that has not joined this new group')),
  isStray: optional(flag('Its database is on a timeline that the group did not begin')),
  isAdoptable: optional(flag('It is a primary that keeps running while the group is founded')),
  outdatedRecord: optional(text("Why the group's record may be older than its databases")),
  timelineMax: optional(whole('The highest timeline that it knows of')),
  condition: optional(condition),
  acknowledges: flag('Whether its acknowledgements count'),
  neverPromote: optional(flag('It is never promoted')),
  lagMax: optional(whole('It is not promoted with a greater lag')),
  failsafeAddress: optional(text('Where other candidates reach it in failsafe mode')),
});

export const failoverGroup = record<GroupView>('FailoverGroup', 'A failover group', {
  group: text('Its name', { example: 'orders-db' }),
  revision: text('Revision, valid on every platform'),
  active: optional(
    part<Active>('The active; missing while no candidate is', {
      id: candidateId('The candidate'),
      address,
      token: whole('The fencing token; it grows from active to active', { example: 4_294_967_310 }),
      sinceMs: timeMs('When it became active'),
    }),
  ),
  candidates: list(
    'Sorted by id',
    part<Candidate>('A process that can be active', {
      id: candidateId('Identifier'),
      priority: number('The healthy candidate with the highest one is preferred', { example: 10 }),
      address,
      problem: optional(text('Why it cannot take over now', { example: 'the health check fails' })),
      fencingError: optional(text('Why it cannot finish its takeover: the old active could not be fenced')),
      obstacle: optional(
        text('Why no candidate takes over, while none is active', { example: 'no candidate is healthy' }),
      ),
      changedAtMs: timeMs('When its state changed last'),
      replication: optional(replicaState),
      lag: optional(number('How far it is behind the active, in units of the offset')),
      ineligible: optional(text('Why its data rules out a promotion now')),
    }),
  ),
  paused: optional(
    part<Pause>('Set while automatic failover is paused', {
      askedBy: text('The operator', { example: 'ada' }),
      sinceMs: timeMs('When it was paused'),
    }),
  ),
  replication: optional(
    part<ReplicationStatus>('How the active, or the last one, replicates', {
      timeline: whole('The timeline that its promotion began'),
      synchronousCount: whole('How many standbys are set to acknowledge each write; 0 with asynchronous replication'),
      members: list('The candidates that have joined an active', candidateId('Identifier')),
      isFailsafe: flag('Whether the primary may keep serving while no candidate is listed as active'),
    }),
  ),
  readiness: optional(readiness),
  transitions: list('The last 100 changes of the active, the oldest first', transition),
});

export const failoverEvents: readonly EventKind[] = [
  { event: 'full', description: 'The group now', data: failoverGroup },
];

export const groupList = record<GroupList>('FailoverGroupList', 'Failover groups that you may read', {
  groups: list('Their names', text('A group', { example: 'orders-db' })),
});
