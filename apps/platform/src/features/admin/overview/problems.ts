import { DEFAULTS, namesBelow } from '@corral/api/internal';
import { Failover } from '@corral/failover';
import { ConfigStore, type ScheduledChange } from '@corral/live-config';
import { watchInWords } from '@corral/live-config/internal';
import { COLLISION_REMEDIES, listJobs } from '@corral/recipes/internal';
import { type CallEdge, Registry } from '@corral/registry';
import { type NameCollision, readNameCollisions } from '@corral/serving';
import { inBatches } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { problemOf } from '../../../core/errors/problem-of.js';
import { sharedRead } from '../../../core/feeds/shared-read.js';
import { ScopeSummaries, type ScopeSummary } from '../../config/scope-summaries.js';
import { ShardingService } from '../../sharding/sharding.service.js';
import type { ProblemView } from '../responses.js';
import { FleetService } from './fleet.service.js';

const SHARED_MS = 2_000;

type Finding = Pick<ProblemView, 'text' | 'isCritical'> | undefined;

const critical = (text: string): Finding => ({ text, isCritical: true });

/** Finds failing services and jobs, rejected and suspected releases, unserved shards, names that collide, and failover groups that do not serve or could not fail over. */
@Injectable()
export class Problems {
  @Inject(FleetService) private readonly fleet!: FleetService;
  @Inject(Registry) private readonly registry!: Registry;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly store: ConfigStore,
    private readonly scopes: ScopeSummaries,
    private readonly failover: Failover,
    private readonly shardGroups: ShardingService,
  ) {}

  readonly all = sharedRead(
    SHARED_MS,
    () => this.ensemble.clock.nowMs(),
    async (): Promise<readonly ProblemView[]> => {
      const [scopes, failoverGroups, shardGroups, collisions, conditions, jobs, scheduled, graph] = await Promise.all([
        this.scopes.all(),
        this.failover.groups({ signal: this.ensemble.deadline() }),
        namesBelow(this.ensemble.client, '/sharding', this.ensemble.deadline()),
        readNameCollisions(this.ensemble.client, this.ensemble.deadline()),
        this.fleet.conditions(),
        listJobs(this.ensemble.client, this.ensemble.clock.wallClockMs(), { signal: this.ensemble.deadline() }),
        this.store.schedule.problems({ signal: this.ensemble.deadline() }),
        this.registry.callGraph({ signal: this.ensemble.deadline() }),
      ]);
      const ofServices = conditions.flatMap(({ service: name, state, text }): ProblemView[] =>
        state === 'idle' ? [] : [{ kind: 'service', name, text, isCritical: state === 'unserved' }],
      );
      const ofJobs = jobs.flatMap(({ name, problems = [] }) =>
        problems.map(({ text }): ProblemView => ({ kind: 'job', name, text, isCritical: false })),
      );
      const ofSuspects = scopes.flatMap(({ name, status }): ProblemView[] =>
        status?.watch?.isStanding === true
          ? [{ kind: 'application', name, text: watchInWords(status.watch), isCritical: true, isSuspicion: true }]
          : [],
      );
      const found = await Promise.all([
        inBatches(scopes, (scope) => examine('application', scope.name, this.#rejections(scope))),
        inBatches(failoverGroups, (group) => examine('failover-group', group, this.#failoverTrouble(group))),
        inBatches(shardGroups, (group) => examine('shard-group', group, this.#unservedShards(group))),
      ]);
      return [
        ...found.flat(2),
        ...ofSuspects,
        ...scheduled.map(problemOfScheduled),
        ...problemsOfCalls(graph.edges),
        ...ofServices,
        ...ofJobs,
        ...collisions.flatMap(problemsOfServices),
      ].sort((a, b) => Number(b.isCritical) - Number(a.isCritical));
    },
  );

  async #rejections({ scope, status, failure }: ScopeSummary): Promise<Finding> {
    if (status === undefined) return critical(`cannot be read: ${failure}`);
    // The defaults of a namespace have no subscribers of their own: subscribers report on them under their application.
    if (scope.application === undefined) return undefined;
    const subscribers = await this.store.subscribers(scope, { signal: this.ensemble.deadline() });
    const offered = [status.release, status.rollout?.release];
    const rejecting = subscribers.filter(({ failed }) => failed !== undefined && offered.includes(failed.release));
    const [first] = rejecting;
    if (first?.failed === undefined) return undefined;
    const { release, defaultsRelease } = first.failed;
    const what =
      release === first.release && defaultsRelease !== first.defaultsRelease
        ? `release ${defaultsRelease} of the defaults`
        : `release ${release}`;
    return {
      text: `${rejecting.length} of ${subscribers.length} instances rejected ${what}`,
      isCritical: rejecting.length === subscribers.length,
    };
  }

  async #failoverTrouble(group: string): Promise<Finding> {
    const { active, readiness, replication } = await this.failover.status(group, { signal: this.ensemble.deadline() });
    if (active === undefined) return critical('no candidate is active');
    // A program that elects one worker often runs without a standby on purpose.
    if (replication === undefined || readiness === undefined) return undefined;
    const { commitsBlocked, notSynchronous, reasons, state, unprotected } = readiness;
    if (commitsBlocked !== undefined) return critical(`commits are blocked: ${commitsBlocked}`);
    if (notSynchronous !== undefined) return critical(`acknowledged writes are at risk: ${notSynchronous}`);
    if (unprotected !== undefined) return { text: `writes are unprotected: ${unprotected}`, isCritical: false };
    if (state !== 'not-ready') return undefined;
    return { text: `not ready to fail over: ${reasons.join('; ')}`, isCritical: false };
  }

  async #unservedShards(group: string): Promise<Finding> {
    const length = await this.shardGroups.unservedCount(group);
    return length === 0
      ? undefined
      : critical(length === 1 ? '1 shard is not served' : `${length} shards are not served`);
  }
}

/** A service whose checks pass may still fail its callers, so what they report counts by itself. */
function problemsOfCalls(edges: readonly CallEdge[]): ProblemView[] {
  return edges.flatMap(({ callers, failing, from, to: name }): ProblemView[] => {
    if (failing === undefined) return [];
    const who =
      failing === callers
        ? (from ?? 'its callers')
        : `${failing} of ${callers} ${from === undefined ? 'callers' : `replicas of ${from}`}`;
    return [
      { kind: 'service', name, text: `all recent calls from ${who} have failed`, isCritical: true, failsCalls: true },
    ];
  });
}

function problemOfScheduled({ id, outcome, reverts, scope }: ScheduledChange): ProblemView {
  const what = reverts === undefined ? `the scheduled change ${id}` : `the revert ${id} of release ${reverts.at(-1)}`;
  const text = outcome === undefined ? `${what} is overdue` : `${what} has failed: ${outcome.reason}`;
  return { kind: 'application', name: `${scope.namespace}/${scope.application ?? DEFAULTS}`, text, isCritical: false };
}

/** Reports a collision once for each service, because a team sees only the problems of its own services. */
function problemsOfServices({ collision, services, text }: NameCollision): ProblemView[] {
  const advice = `${text}; ${COLLISION_REMEDIES[collision]}`;
  return services.map((name) => ({ kind: 'service', name, text: advice, isCritical: false }));
}

/** Converts a finding to problems. An application or group that cannot be read is a problem too, unless it was deleted meanwhile. */
async function examine(kind: ProblemView['kind'], name: string, finding: Promise<Finding>): Promise<ProblemView[]> {
  const found = await finding.catch((error: unknown) => {
    const problem = problemOf(error);
    return problem.kind === 'not-found' ? undefined : critical(`cannot be read: ${problem.detail}`);
  });
  return found === undefined ? [] : [{ kind, name, ...found }];
}
