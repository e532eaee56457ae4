import { FastPath } from '../input/fast-path.js';
import { ChoiceField, FlagField, IntegerField, ObjectField, PartsField, TextField } from '../input/fields.js';
import type { Feature, Operation } from '../operation.js';
import type { FieldProblem } from '../problem.js';
import { HeartbeatDto } from '../registry/leases.js';
import type { LeaseView } from '../registry/responses.js';
import { anyGrant } from '../subject.js';

/** A platform holds a message for at most this long, which is a third of an instance's default time to live. */
export const LINK_WAIT_MS = 5000;
const PARTS_MAX = 10_000;

const FOLLOW_KINDS = [
  'config',
  'subscription',
  'service',
  'election',
  'failover',
  'candidates',
  'shards',
  'name',
  'job',
] as const;
export type FollowKind = (typeof FOLLOW_KINDS)[number];

/** Something that a process follows, and how far it has got. */
@FastPath()
export class FollowDto {
  @TextField({ description: 'Names this part in the answers', min: 1, max: 256, example: 'pricing' })
  readonly key!: string;

  @ChoiceField({ description: 'The watch that this part stands for', choices: FOLLOW_KINDS })
  readonly kind!: FollowKind;

  @ObjectField({ description: 'The path and query parameters of that watch', example: { service: 'pricing' } })
  readonly request!: Readonly<Record<string, unknown>>;

  @TextField({ description: 'For a service: what the header Corral-Caller holds', optional: true, max: 16_384 })
  readonly caller?: string;

  @TextField({ description: 'The revision of the last event of this part', optional: true, min: 1, max: 128 })
  readonly revision?: string;

  @ObjectField({ description: 'The body of an acknowledgement, or of the report of a caller', optional: true })
  readonly report?: Readonly<Record<string, unknown>>;

  @FlagField({ description: 'An answer has confirmed this report, so it need not be stored again', optional: true })
  readonly isReported?: boolean;
}

/** All that a process holds and follows. */
@FastPath()
export class LinkMessageDto {
  @TextField({
    description: 'A random id for this run of the process. Use it nowhere else',
    min: 16,
    max: 128,
    example: '5f0c3e9a7b1d4c28',
  })
  readonly process!: string;

  @IntegerField({ description: 'Grows by one with each message', min: 0, max: Number.MAX_SAFE_INTEGER })
  readonly sequence!: number;

  @IntegerField({ description: 'The longest wait for news. Default: 5000', optional: true, min: 0, max: LINK_WAIT_MS })
  readonly waitMs?: number;

  @FlagField({ description: 'true: answer as soon as the message has been acted on', optional: true })
  readonly isUrgent?: boolean;

  @PartsField(() => HeartbeatDto, { description: 'The leases to renew', optional: true, max: PARTS_MAX })
  readonly instances?: HeartbeatDto[];

  @PartsField(() => FollowDto, { description: 'What the process follows', optional: true, max: PARTS_MAX })
  readonly follows?: FollowDto[];
}

/** The problem that the route of one part would have answered with. */
export interface LinkProblem {
  readonly type: string;
  readonly status: number;
  readonly detail: string;
  readonly errors?: readonly FieldProblem[] | undefined;
}

/** An event of the watch that a part stands for. */
export interface LinkEvent {
  readonly key: string;
  /** The name of the event, such as `config`, `full` or `delta`. */
  readonly kind: string;
  /** The next message has this as the revision of the part. It is opaque, and may differ from the revision in `data`. */
  readonly revision: string;
  readonly data: Readonly<Record<string, unknown>>;
}

/** A lease that was not renewed. */
export interface LinkLeaseError {
  readonly service: string;
  readonly id: string;
  readonly problem: LinkProblem;
}

/** A part that cannot be followed, or whose report was refused. */
export interface LinkError {
  readonly key: string;
  /** If true, only the report has failed, and the part is still followed. */
  readonly isOfReport: boolean;
  readonly problem: LinkProblem;
}

/** A part whose report has fields that the platform does not know. The rest of that report counts. */
export interface LinkIgnoredFields {
  readonly key: string;
  readonly fields: readonly string[];
}

/** The news for a process. */
export interface LinkAnswer {
  /** Whether the platform reaches the ensemble. */
  readonly isCurrent: boolean;
  /** A lease that is neither here nor in `gone` still waits for the ensemble. */
  readonly renewed: readonly LeaseView[];
  readonly gone: readonly LinkLeaseError[];
  readonly events: readonly LinkEvent[];
  /** The keys of the parts that may be out of date. */
  readonly stale: readonly string[];
  /** The keys of the parts whose acknowledgement is stored. */
  readonly reported: readonly string[];
  readonly errors: readonly LinkError[];
  /** The fields of reports that were ignored. It is absent if there are none. */
  readonly ignored?: readonly LinkIgnoredFields[] | undefined;
}

/** The long poll that carries all that a process holds and follows. `remoteApi` calls it automatically. */
export interface LinkOperations {
  readonly exchange: Operation<LinkMessageDto, LinkAnswer>;
}

export const LINK: Feature<LinkOperations> = {
  name: 'link',
  tag: 'registry',
  operations: {
    exchange: {
      id: 'exchangeOnLink',
      summary: 'Renew, report and wait for news: the one long poll of a process',
      description: 'Each part requires what its own route requires. One that fails does not fail the others.',
      http: 'POST /v1/link',
      input: LinkMessageDto,
      role: 'reader',
      on: anyGrant,
      rate: 'renewals',
      effect: 'idempotent',
    },
  },
};
