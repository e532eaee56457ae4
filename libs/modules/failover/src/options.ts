import { InvalidOptionError, type Logger } from '@corral/client';
import { checkFunction, checkOneOf, checkOptionNames, checkWhole, logWarnings } from '@corral/client/internal';
import { pathFault } from '@corral/model';
import type { OptionNames } from '@corral/primitives';
import type { ProcessReference } from '@corral/recipes';
import {
  checkProcessReference,
  OVERDUE_AFTER_MS,
  PROCESS_REFERENCE_OPTIONS,
  type ProcessCondition,
} from '@corral/recipes/internal';
import type { Lifecycle, ReplicationOptions } from './database/lifecycle.js';
import type { ReplicaTraits } from './database/replica-state.js';
import type { FailoverPolicy } from './decision/decide.js';
import type { FlappingPolicy } from './decision/quarantine.js';
import type { FenceHook } from './fencing/fences.js';
import { Layout } from './group/layout.js';
import type { HealthCheck } from './health/health-monitor.js';

/** Where failover groups are. */
export interface GroupLocation {
  /** The parent of all groups; `/failover` by default. */
  readonly root?: string;
}

/** The names of the options, for `checkOptionNames`. */
export const GROUP_LOCATION: OptionNames<GroupLocation> = { root: true };

/** What happens when the old active cannot be fenced. */
export interface FencingPolicy {
  /** How long the hook may take; 10,000 by default. */
  readonly timeoutMs?: number;
  /**
   * What to do when the hook fails. `wait` tries again until the hook succeeds. `manual` tries once, and then waits for an operator.
   * `proceed` becomes active anyway. An operator can always confirm that the old active is fenced. Default: `wait`.
   */
  readonly onFailure?: 'wait' | 'manual' | 'proceed';
  /** The delay before the hook is tried again. Default: 1,000. */
  readonly retryDelayMs?: number;
}

/**
 * A candidate of a failover group. All candidates of a group should have the same policies.
 *
 * Probes are `httpProbe`, `tcpProbe`, `grpcProbe`, `commandProbe` or any async function. Hooks are `httpFence(url)`, which posts the
 * target as JSON, `commandFence(program, ...args)`, which sets `CORRAL_FENCE_ID`, or any async function. A hook must be idempotent.
 */
export interface CandidateOptions extends GroupLocation, ProcessReference {
  /** Names the candidate in its group. It belongs to one process at a time, and stays the same across restarts. */
  readonly id: string;
  /** The healthy candidate with the highest priority takes over; 0 by default. */
  readonly priority?: number;
  /** Where clients reach this candidate when it is active. */
  readonly address?: string;
  /** The candidate's own health check. Without one, the candidate is healthy as long as its session lives. */
  readonly healthCheck?: HealthCheck;
  /** Fences the old active before this candidate acts. Without one, the fencing token of the grant is all that stops the old active. */
  readonly fence?: FenceHook;
  readonly fencing?: FencingPolicy;
  /**
   * How long the action may take to end when this candidate steps down. After that, the next candidate takes over if there is a `fence`
   * hook. Without a life cycle, it also does so if this candidate fails its health check, or an operator forces it. Default: 10,000.
   */
  readonly stopTimeoutMs?: number;
  /** The number of healthy candidates that an automatic failover requires. Default: 1. */
  readonly healthyMin?: number;
  /** A candidate with a higher priority becomes active again after it was healthy for this long. By default, there is no fail-back. */
  readonly failBackAfterMs?: number;
  /**
   * By default, three failovers with less than 10 minutes between them cause a quarantine of 1 minute, then 2, 4, … up to 1 hour. It
   * suspends automatic failover only with this option or a life cycle. Otherwise, the candidates that have failed merely come last.
   */
  readonly flapping?: Partial<FlappingPolicy>;
  /** Promotes, demotes and re-points this candidate's database. */
  readonly lifecycle?: Lifecycle;
  /** How the database replicates. This option requires `lifecycle`. */
  readonly replication?: ReplicationOptions;
  /** Receives the log lines. By default, warnings and errors go to standard error. */
  readonly logger?: Logger;
  /**
   * Returns the host's time in milliseconds since 1970. If that differs from the ensemble's time by more than a second, the candidate uses
   * the ensemble's.
   */
  readonly wallClockMs?: () => number;
  /** @internal The SDK passes the condition of the candidate's process. */
  readonly condition?: ProcessCondition;
  /** @internal The SDK passes the registration that `address` comes from. Its ports are recorded, so that a caller needs only the group. */
  readonly registration?: {
    readonly instance: { readonly ports?: Readonly<Record<string, number>> };
    onChange(listener: () => void): () => void;
  };
}

const FENCING: OptionNames<FencingPolicy> = { timeoutMs: true, onFailure: true, retryDelayMs: true };
const HEALTH_CHECK: OptionNames<HealthCheck> = {
  probe: true,
  intervalMs: true,
  timeoutMs: true,
  rise: true,
  fall: true,
};
const FLAPPING: OptionNames<FlappingPolicy> = {
  failoversMax: true,
  windowMs: true,
  quarantineMs: true,
  quarantineMsMax: true,
};
const CANDIDATE: OptionNames<CandidateOptions> = {
  ...GROUP_LOCATION,
  ...PROCESS_REFERENCE_OPTIONS,
  id: true,
  priority: true,
  address: true,
  registration: true,
  healthCheck: true,
  fence: true,
  fencing: true,
  stopTimeoutMs: true,
  healthyMin: true,
  failBackAfterMs: true,
  flapping: true,
  lifecycle: true,
  replication: true,
  logger: true,
  wallClockMs: true,
  condition: true,
};

const REPLICATION: OptionNames<ReplicationOptions> = {
  synchronousCount: true,
  lagMax: true,
  neverPromote: true,
  acknowledges: true,
  inspectIntervalMs: true,
  inspectTimeoutMs: true,
  promoteTimeoutMs: true,
  dropAfterMs: true,
  continueAloneAfterMs: true,
  failsafe: true,
};

export type ReplicationSettings = Pick<ReplicationOptions, 'inspectTimeoutMs' | 'failsafe' | 'continueAloneAfterMs'> &
  Required<Pick<ReplicationOptions, 'synchronousCount' | 'inspectIntervalMs' | 'promoteTimeoutMs' | 'dropAfterMs'>> & {
    readonly lifecycle: Lifecycle;
    /** The part of the candidate's report that never changes. */
    readonly traits: ReplicaTraits;
  };

/** The options of a candidate, checked and complete. */
export type CandidateSettings = Pick<
  CandidateOptions,
  'id' | 'incarnation' | 'host' | 'address' | 'registration' | 'fence' | 'condition'
> & {
  readonly priority: number;
  readonly healthCheck: Required<HealthCheck> | undefined;
  readonly fencing: Required<FencingPolicy>;
  readonly stopTimeoutMs: number;
  readonly policy: FailoverPolicy;
  readonly replication: ReplicationSettings | undefined;
  readonly logger: Logger;
  readonly clock: GroupClock;
  /** The time of `clock`. */
  readonly wallClockMs: () => number;
};

/** @throws InvalidOptionError */
export function resolveCandidate(options: CandidateOptions, hostWallClockMs: () => number): CandidateSettings {
  checkOptionNames(options, CANDIDATE);
  const { address, failBackAfterMs, fence, healthCheck, logger = logWarnings, wallClockMs = hostWallClockMs } = options;
  const {
    onFailure = 'wait',
    retryDelayMs = 1000,
    timeoutMs = 10_000,
  } = checkOptionNames(options.fencing ?? {}, FENCING);
  const {
    failoversMax = 3,
    quarantineMs = 60_000,
    quarantineMsMax = 3_600_000,
    windowMs = 600_000,
  } = checkOptionNames(options.flapping ?? {}, FLAPPING);
  const clock = new GroupClock(wallClockMs);
  checkOneOf('fencing.onFailure', onFailure, ['wait', 'manual', 'proceed']);
  if (address !== undefined && typeof address !== 'string') throw new InvalidOptionError('address', 'must be a string');
  if (fence !== undefined) checkFunction('fence', fence);
  checkProcessReference(options);
  const { priority = 0 } = options;
  if (!Number.isFinite(priority)) throw new InvalidOptionError('priority', `must be a number, not ${String(priority)}`);
  return {
    id: checkName('id', options.id),
    incarnation: options.incarnation,
    host: options.host,
    address,
    registration: options.registration,
    fence,
    condition: options.condition,
    priority,
    healthCheck: healthCheck && resolveHealthCheck(healthCheck),
    fencing: {
      onFailure,
      retryDelayMs: whole('fencing.retryDelayMs', retryDelayMs),
      timeoutMs: whole('fencing.timeoutMs', timeoutMs),
    },
    stopTimeoutMs: whole('stopTimeoutMs', options.stopTimeoutMs ?? OVERDUE_AFTER_MS),
    policy: {
      healthyMin: whole('healthyMin', options.healthyMin ?? 1),
      failBackAfterMs: failBackAfterMs === undefined ? undefined : whole('failBackAfterMs', failBackAfterMs, 0),
      quarantineOnlyRanks: options.flapping === undefined && options.lifecycle === undefined,
      flapping: {
        failoversMax: whole('flapping.failoversMax', failoversMax),
        quarantineMs: whole('flapping.quarantineMs', quarantineMs),
        quarantineMsMax: whole('flapping.quarantineMsMax', quarantineMsMax),
        windowMs: whole('flapping.windowMs', windowMs),
      },
    },
    replication: resolveReplication(options),
    logger,
    clock,
    wallClockMs: clock.nowMs,
  };
}

function resolveReplication({ lifecycle, replication }: CandidateOptions): ReplicationSettings | undefined {
  if (lifecycle === undefined) {
    if (replication !== undefined) throw new InvalidOptionError('replication', 'requires the option lifecycle');
    return undefined;
  }
  const given = checkOptionNames(replication ?? {}, REPLICATION);
  const { failsafe, inspectTimeoutMs, lagMax, neverPromote, acknowledges = neverPromote !== true } = given;
  const synchronousCount = whole('replication.synchronousCount', given.synchronousCount ?? 0, 0);
  const needed: (keyof Lifecycle)[] = ['promote', 'demote'];
  if (synchronousCount > 0 || lagMax !== undefined) needed.push('detach', 'follow', 'inspect');
  if (synchronousCount > 0) needed.push('setStandbys');
  for (const step of needed)
    checkFunction(`lifecycle.${step}`, Reflect.get(Object(lifecycle) as object, step) as unknown);
  if (lagMax !== undefined) checkWhole('replication.lagMax', lagMax, 0);
  if (!acknowledges && neverPromote !== true) {
    throw new InvalidOptionError('replication.acknowledges', 'can be false only with neverPromote');
  }
  if (failsafe !== undefined && (typeof failsafe.address !== 'string' || typeof failsafe.ask !== 'function')) {
    throw new InvalidOptionError('replication.failsafe', 'must have an address and the function ask');
  }
  const { continueAloneAfterMs } = given;
  if (continueAloneAfterMs !== undefined) {
    whole('replication.continueAloneAfterMs', continueAloneAfterMs);
    if (synchronousCount !== 1)
      throw new InvalidOptionError('replication.continueAloneAfterMs', 'requires a synchronousCount of 1');
  }
  const canWatch = lifecycle.observe !== undefined && lifecycle.letGo !== undefined;
  return {
    lifecycle,
    continueAloneAfterMs,
    failsafe,
    synchronousCount,
    inspectIntervalMs: whole('replication.inspectIntervalMs', given.inspectIntervalMs ?? 250),
    inspectTimeoutMs:
      inspectTimeoutMs === undefined ? undefined : whole('replication.inspectTimeoutMs', inspectTimeoutMs),
    promoteTimeoutMs: whole('replication.promoteTimeoutMs', given.promoteTimeoutMs ?? 60_000),
    dropAfterMs: whole('replication.dropAfterMs', given.dropAfterMs ?? 60_000),
    traits: {
      acknowledges,
      neverPromote: neverPromote || undefined,
      lagMax,
      failsafeAddress: failsafe?.address,
      failsafeKey: failsafe?.key,
      demotesInPlace: lifecycle.demotesInPlace || undefined,
      abilities: {
        canWatch,
        canReseed: lifecycle.reseed !== undefined,
        canRestart: lifecycle.restart !== undefined,
        continuesAlone: continueAloneAfterMs !== undefined,
        answersAlone: lifecycle.lossMsMax !== undefined || undefined,
        synchronousCount,
      },
    },
  };
}

function resolveHealthCheck(check: HealthCheck): Required<HealthCheck> {
  const { fall = 3, intervalMs = 2000, probe, rise = 2, timeoutMs = 1000 } = checkOptionNames(check, HEALTH_CHECK);
  return {
    probe: checkFunction('healthCheck.probe', probe),
    intervalMs: whole('healthCheck.intervalMs', intervalMs),
    timeoutMs: whole('healthCheck.timeoutMs', timeoutMs),
    rise: whole('healthCheck.rise', rise),
    fall: whole('healthCheck.fall', fall),
  };
}

/** The parent of all groups. @throws InvalidOptionError */
export function rootOf({ root = '/failover' }: GroupLocation): string {
  const fault = typeof root === 'string' ? pathFault(root) : 'it is not a string';
  if (fault === undefined && root !== '/') return root;
  throw new InvalidOptionError(
    'root',
    `must be a path such as /failover: ${fault ?? 'groups need a znode below the root'}`,
  );
}

/** The paths of a group. @throws InvalidOptionError */
export function layoutOf(group: string, location: GroupLocation): Layout {
  return new Layout(rootOf(location), checkName('group', group));
}

/** Checks that a name can be one segment of a znode path. */
function checkName(option: string, name: string): string {
  const fault =
    typeof name === 'string' && !name.includes('/') ? pathFault(`/${name}`) : 'it is not a string, or has a slash';
  if (fault === undefined && name !== '') return name;
  throw new InvalidOptionError(option, `must be a name such as orders-db: ${fault ?? 'it is empty'}`);
}

function whole(option: string, value: number, min = 1): number {
  return checkWhole(option, value, min, 0x7fff_ffff);
}

/** A host's clock that is closer than this to the ensemble's is left as it is. */
const TOLERANCE_MS = 1000;

/**
 * The wall clock by which the candidates of a group decide. It follows the ensemble's, because candidates whose clocks disagree about the end of a
 * quarantine would each leave the takeover to the other. The ensemble's time is read from the writes that a candidate makes anyway.
 */
class GroupClock {
  readonly hostMs: () => number;
  #offsetMs = 0;

  constructor(hostMs: () => number) {
    this.hostMs = hostMs;
  }

  /** How far the ensemble's clock is ahead of the host's. */
  get offsetMs(): number {
    return this.#offsetMs;
  }

  /** Milliseconds since 1970. */
  readonly nowMs = (): number => this.hostMs() + this.#offsetMs;

  /** Takes the time that the ensemble gave to a write that has just been answered. The write was sent at `sentAtMs`, by the host's clock. */
  noteWrite(sentAtMs: number, writtenAtMs: number): void {
    const [leastMs, mostMs] = [writtenAtMs - this.hostMs(), writtenAtMs - sentAtMs];
    const isPlausible = (offsetMs: number): boolean =>
      offsetMs >= leastMs - TOLERANCE_MS && offsetMs <= mostMs + TOLERANCE_MS;
    if (!isPlausible(this.#offsetMs)) this.#offsetMs = isPlausible(0) ? 0 : Math.round((leastMs + mostMs) / 2);
  }
}
