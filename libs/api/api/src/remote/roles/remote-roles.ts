import type { CandidateOptions } from '@corral/failover';
import type { Scope, SubscribeOptions } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import type { Grant } from '@corral/recipes';
import type {
  ClaimedRun,
  ClaimRefusal,
  JobClaim,
  JobOrders,
  JobRun,
  NameUser,
  UsedName,
} from '@corral/recipes/internal';
import type { InstancePool, InstanceSpec, PoolOptions, Registration, RegistryOptions } from '@corral/registry';
import { checkRegistryOptionNames, REGISTRY_OPTIONS } from '@corral/registry/internal';
import type { DeclarationResult, GroupOptions, ShardWorker, ShardWorkerOptions } from '@corral/sharding';
import { type HostClock, linkSignals, pauseUnlessAborted } from '@corral/timing';
import { HOLDINGS } from '../../contract/coordination/holdings.js';
import { JOBS } from '../../contract/coordination/jobs.js';
import type { HoldersState } from '../../contract/coordination/responses.js';
import type { NameUserList } from '../../contract/names/names.js';
import { isProblem } from '../../contract/problem.js';
import type { RegisterOptions } from '../../contract/registry/registry.js';
import { OpenHandles } from '../../open-handles.js';
import type { Connection } from '../connection.js';
import { Link } from '../link/link.js';
import { watchOnLink } from '../link/watch-on-link.js';
import type { Reachability } from '../reachability.js';
import { routesOf } from '../routes.js';
import { RemoteActives } from './actives.js';
import { declareShards } from './declare-shards.js';
import { lead, TTL_MS } from './grants.js';
import { claimThroughPlatform, reportOf } from './job-claims.js';
import { LeasedCandidate } from './leased-candidate.js';
import { LeasedWorker } from './leased-worker.js';
import { RemotePools } from './pools.js';
import { ServiceRegistration } from './registration.js';
import { follow, type RoleContext, untilAnswered } from './retries.js';
import { type StartedSubscription, subscribeAsLibrary } from './subscribe.js';
import { WatchedOwners } from './watched-owners.js';

/** A process that has had no answer for this long asks a platform, because only a request shows that one hangs. */
const QUIET_MS = 10_000;
/** The probe checks at this interval whether a request is due. During an outage, one always is. */
const PROBE_INTERVAL_MS = 2000;
/** A failure that ends within this time, as in an election, is not logged as an outage. */
const BLIP_MS = 500;
/** The timeout of a probe. A platform answers within five seconds, if only to say that the ensemble is unreachable. */
const PROBE_MS_MAX = 6500;

export interface RoleOptions {
  /** Others see this name among the contenders for a job. */
  readonly processName: string;
  /** Only `caller`, `localCopy` and `region` apply, because the other options are the platforms' to set. */
  readonly registry: RegistryOptions;
  readonly logger: Logger;
  /** The lease of a leader or an active. */
  readonly leaseMs?: number | undefined;
}

interface Call {
  readonly signal: AbortSignal;
}

/**
 * The roles of a process without a session: instance, caller, subscriber, leader, candidate and shard worker. They run the rules of the module
 * libraries and have their types. Unlike the operations of `Api`, they wait while no platform is reachable, as those libraries do.
 * The class has the shape of the SDK's ports `Discovery` and `Coordination`, which it cannot name, because the SDK imports this package.
 */
export class RemoteRoles {
  readonly actives: RemoteActives;
  readonly #context: RoleContext;
  readonly #options: RoleOptions;
  readonly #handles = new OpenHandles();
  readonly #pools: RemotePools;

  /** @throws InvalidInstanceError */
  constructor(connection: Connection, options: RoleOptions) {
    checkRegistryOptionNames(options.registry, REGISTRY_OPTIONS);
    this.#context = { connection, logger: options.logger, closed: this.#handles.closed, leaseMs: options.leaseMs };
    this.#options = options;
    this.#pools = new RemotePools(this.#context, options.registry);
    this.actives = new RemoteActives(this.#context);
    void this.#probe();
  }

  get clock(): HostClock {
    return this.#context.connection.clock;
  }

  get urls(): readonly string[] {
    return this.#context.connection.platform.urls;
  }

  get reachability(): Pick<Reachability, 'refusal' | 'state'> {
    return this.#context.connection.reachability;
  }

  get reach(): RemotePools['reach'] {
    return this.#pools.reach;
  }

  get isClosed(): boolean {
    return this.#handles.closed.aborted;
  }

  async register(spec: InstanceSpec, call: Call & Pick<RegisterOptions, 'traffic'>): Promise<Registration> {
    const { release, signal } = linkSignals(this.#handles.closed, call.signal);
    const { region } = this.#options.registry;
    const registration = await ServiceRegistration.register(this.#context, spec, region, signal, call.traffic).finally(
      release,
    );
    this.#handles.add(registration.left, () => registration.leave());
    return registration;
  }

  pool(service: string, options: PoolOptions): InstancePool {
    return this.#pools.open(service, options);
  }

  subscribe(scope: Scope, options: SubscribeOptions): Promise<StartedSubscription> {
    return subscribeAsLibrary(this.#context.connection, scope, options);
  }

  lead(name: string, id: string, action: (grant: Grant) => Promise<void>, { signal }: Call): Promise<void> {
    return lead(this.#context, { name, id }, action, signal);
  }

  async *countContenders(name: string, { signal }: Call): AsyncIterable<number> {
    for await (const { data } of follow<HoldersState>(this.#context, { kind: 'election', request: { name }, signal }))
      yield data.holders.length + data.waiting.length;
  }

  claimRun(
    name: string,
    claimNow: () => JobClaim,
    call: Call & { readonly silenceMs?: number | undefined },
  ): Promise<ClaimedRun | ClaimRefusal> {
    return claimThroughPlatform(this.#context, name, claimNow, call);
  }

  async *followJob(name: string, { signal }: Call): AsyncIterable<JobOrders> {
    const watch = { kind: 'job', request: { name }, signal, isBackground: true } as const;
    for await (const { data, isRepeated } of follow<JobOrders>(this.#context, watch)) if (!isRepeated) yield data;
  }

  async storeRun(name: string, run: JobRun, { signal }: Call): Promise<void> {
    const { connection } = this.#context;
    await untilAnswered(connection, signal, () =>
      routesOf(connection, JOBS).storeRun({ ...reportOf(run), name }, { signal, timeoutMs: TTL_MS / 2 }),
    );
  }

  candidate(group: string, options: CandidateOptions): LeasedCandidate {
    return new LeasedCandidate(this.#context, group, options);
  }

  shardWorker(group: string, options: ShardWorkerOptions): ShardWorker {
    // `ShardWorkers.of` was released with the type of the class, and the leased worker has all of its public members.
    return new LeasedWorker(this.#context, group, options) as Pick<ShardWorker, keyof ShardWorker> as ShardWorker;
  }

  declareShards(group: string, options: GroupOptions, { signal }: Call): Promise<DeclarationResult> {
    return declareShards(this.#context.connection, group, options, signal);
  }

  shardOwners(group: string): WatchedOwners {
    return new WatchedOwners(this.#context, group);
  }

  /**
   * Lists `user` among the users of a name until the signal aborts, and yields all of its users after each change. It lasts through an
   * outage. @throws ProblemError if the token may not use the name
   */
  async *useName({ kind, name }: UsedName, user: NameUser, call: Call): AsyncIterable<readonly NameUser[]> {
    const refused = new AbortController();
    const { signal } = linkSignals(this.#handles.closed, refused.signal, call.signal);
    const onError = (error: Error): void => void (isProblem(error, 'forbidden') && refused.abort(error));
    const watch = { kind: 'name', request: { kind, name, ...user }, signal, onError } as const;
    for await (const { data } of watchOnLink<NameUserList>(this.#context.connection, watch)) yield data.users;
    refused.signal.throwIfAborted();
  }

  /** Ends the registrations and watches. The `Api` stays open. */
  async close(): Promise<void> {
    await Promise.all([this.#handles.close(), this.#pools.flush()]);
  }

  /**
   * Logs the changes of `reachability`, and keeps it current while the process has nothing on its link. The probe lists the elections,
   * because every token may do that and it requires the ensemble.
   */
  async #probe(): Promise<void> {
    const { closed: signal, connection, logger } = this.#context;
    const { reachability } = connection;
    const { list } = routesOf(connection, HOLDINGS.election);
    let [seenCount, quietMs, wasFailing] = [reachability.answerCount, QUIET_MS, false];
    while (!signal.aborted) {
      const isQuiet = reachability.answerCount === seenCount && quietMs >= QUIET_MS;
      if (!Link.of(connection).isRunning && (isQuiet || reachability.state !== 'connected'))
        await list({ kind: 'election' }, { signal, timeoutMs: PROBE_MS_MAX }).catch(() => undefined);
      if (signal.aborted) return;
      const { answerCount, failure, refusal } = reachability;
      const isFailing = failure !== undefined;
      if (isFailing && !wasFailing) logger('warn', 'failed to reach Corral, will retry', { cause: refusal ?? failure });
      if (wasFailing && !isFailing) logger('info', 'reached Corral again');
      quietMs = (answerCount === seenCount ? quietMs : 0) + PROBE_INTERVAL_MS;
      [seenCount, wasFailing] = [answerCount, isFailing];
      // A process at rest would otherwise wake up more often for this loop than for its link.
      const isAtRest = !isFailing && Link.of(connection).isRunning;
      if (isAtRest) await reachability.untilInDoubt();
      await pauseUnlessAborted(connection.clock.background, isAtRest ? BLIP_MS : PROBE_INTERVAL_MS, signal);
    }
  }
}
