import type { Fence } from '@corral/client';
import { FastPath } from '../input/fast-path.js';
import { IntegerField, TextField } from '../input/fields.js';
import { checkName, type NameRule, ZNODE_NAME } from '../input/names.js';
import {
  type CallOptions,
  checkRequest,
  type Feature,
  type Nothing,
  type Operation,
  WAIT_MS_MAX,
} from '../operation.js';
import { invalidField, ProblemError } from '../problem.js';
import { theLock } from '../subject.js';
import type { JobControlOperations } from './job-control.js';
import type { ContenderInfo, JobList, NameList } from './responses.js';

export const HOLDING_KINDS = ['lock', 'semaphore', 'election'] as const;
export type HoldingKind = (typeof HOLDING_KINDS)[number];

/** Identifies a lock, a semaphore or an election. On a direct connection, `name` may also be the path of a znode. */
export interface Holdable {
  readonly kind: HoldingKind;
  readonly name: string;
}

/** A request to acquire a lock or a leadership with a lease. */
@FastPath()
export class AcquireDto {
  @IntegerField({
    description: 'How long it is held after the last heartbeat',
    min: 1_000,
    max: WAIT_MS_MAX,
    example: 60_000,
  })
  readonly ttlMs!: number;

  @IntegerField({
    description: 'How long to wait. Default: no wait',
    optional: true,
    min: 0,
    max: WAIT_MS_MAX,
    example: 30_000,
  })
  readonly waitMs?: number;

  @TextField({
    description: 'How others see the caller. Default: the name of its token or its address',
    optional: true,
    min: 1,
    max: 255,
    example: 'report-job at host-7',
  })
  readonly id?: string;
}

export const PERMITS = { min: 1, max: 2 ** 31 - 1, example: 5 };

/** A request to acquire a permit of a semaphore with a lease. */
export class AcquirePermitDto extends AcquireDto {
  @IntegerField({
    description: 'How many processes may hold one at once, until it is changed: the same in every request',
    ...PERMITS,
  })
  readonly permits!: number;
}

/** A request to change the number of permits of a semaphore. */
export class PermitsDto {
  @IntegerField({
    description: 'How many processes may hold a permit at once, as long as the semaphore is in use',
    ...PERMITS,
  })
  readonly permits!: number;
}

export interface AcquireRequest extends Holdable {
  /** The number of permits that the semaphore has. Other kinds do not have this field. */
  readonly permits?: number | undefined;
  /** How long to wait in line; 0 does not wait. Default: no limit. */
  readonly waitMs?: number | undefined;
  /** How others see this process. Default: its host and process id. */
  readonly id?: string | undefined;
  /** How long the lease lasts after its last renewal. It applies only through a platform. Default: 20000. */
  readonly ttlMs?: number | undefined;
}

/** A lock, a permit or a leadership. It is kept until it is released or lost. */
export interface Hold {
  readonly fence: Fence;
  /** This signal aborts before another process can acquire what is held. */
  readonly signal: AbortSignal;
  /**
   * Confirms the hold for a watchdog outside this process. It resolves with the time until which the hold is certain (by the host's
   * monotonic clock), the whole lifetime of its session or lease, and the delay after which to confirm again.
   */
  confirm(signal: AbortSignal): Promise<{ heldUntilMs: number; lifetimeMs: number; againInMs: number }>;
  release(): Promise<void>;
}

export interface Holders {
  /** The current holders. The `path` of a holder's znode is known only on a direct connection. */
  readonly holders: readonly (ContenderInfo & { readonly path?: string })[];
  readonly waiting: Holders['holders'];
  /**
   * Former holders whose token was revoked. Each keeps its place until its lease expires, because it may not have noticed the revocation.
   */
  readonly revoked?: Holders['holders'];
}

export interface CoordinationOperations {
  /** Changes the number of permits of a semaphore. Processes that hold a permit keep it. */
  readonly resize: Operation<Pick<Holdable, 'name'> & PermitsDto, void>;
}

export interface CoordinationApi extends CoordinationOperations, JobControlOperations {
  readonly list: Operation<Pick<Holdable, 'kind'>, NameList>;
  readonly holders: Operation<Holdable, Holders>;
  /** Lists the scheduled jobs with their schedules and last runs. */
  readonly jobs: Operation<Nothing, JobList>;
  /** @throws ProblemError `held` when `waitMs` is over */
  acquire(request: AcquireRequest, options?: Pick<CallOptions, 'signal'>): Promise<Hold>;
}

export const COORDINATION: Feature<CoordinationOperations> = {
  name: 'coordination',
  grpcService: 'corral.coordination.v1.Coordination',
  names: { name: ZNODE_NAME },
  operations: {
    resize: {
      id: 'resizeSemaphore',
      tag: 'semaphores',
      summary: 'Change how many processes may hold a permit at once; those that hold one keep it',
      http: 'PUT /v1/semaphores/{name}/permits',
      status: 204,
      grpc: 'Resize',
      input: PermitsDto,
      role: 'writer',
      on: theLock,
      effect: 'idempotent',
    },
  },
};

const KIND: NameRule = {
  rule: `must be one of ${HOLDING_KINDS.join(', ')}`,
  accepts: (value) => HOLDING_KINDS.includes(value as HoldingKind),
};

/** The default lease is long enough to survive a leader election and the timeout at one platform that does not answer. */
const TTL_MS_DEFAULT = 20_000;

/** @throws ProblemError invalid-input */
export const checkKind = (kind: HoldingKind): HoldingKind => checkName('kind', kind, KIND);

/** Returns the name of the znode that is the parent of all names of this kind, such as `locks`. @throws ProblemError invalid-input */
export const pluralOf = (kind: HoldingKind): `${HoldingKind}s` => `${checkKind(kind)}s`;

/**
 * Validates and returns the fields of a request, except for its name, which is checked where it is used. @throws ProblemError invalid-input
 */
export function termsOf({ kind, name: _name, waitMs, ...terms }: AcquireRequest): AcquireDto & Partial<PermitsDto> {
  const input = kind === 'semaphore' ? AcquirePermitDto : AcquireDto;
  // One request can wait for at most `WAIT_MS_MAX`, so a longer wait takes several requests.
  const request = { ...terms, ttlMs: terms.ttlMs ?? TTL_MS_DEFAULT, waitMs: waitMs && Math.min(waitMs, WAIT_MS_MAX) };
  return checkRequest({ input, names: {} }, request).input as unknown as AcquireDto;
}

/** Checks a name for use through a platform. A platform grants access by name, so it accepts no path. @throws ProblemError invalid-input */
export function nameForPlatform(name: string): string {
  if (typeof name === 'string' && name.startsWith('/')) {
    throw invalidField('name', 'must be a name; the path of a znode requires a direct connection');
  }
  return checkName('name', name, ZNODE_NAME);
}

/** Returns the error for a request whose wait ended while other processes were still the holders. */
export function heldProblem({ kind, name }: Holdable, waitMs: number): ProblemError {
  const holders =
    kind === 'semaphore' ? `all permits of ${kind} ${name} are held` : `${kind} ${name} is held by another process`;
  const advice =
    waitMs === 0 ? 'send waitMs to wait in line' : `waited ${waitMs} ms; ask again, at the end of the line`;
  return new ProblemError('held', `${holders}; ${advice}`);
}
