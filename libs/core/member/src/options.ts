import type { ServerId } from '@corral/primitives';
import type { SurveyResponse } from '@corral/wire';
import { type AuthenticationOptions, DEFAULT_AUTHENTICATION } from './authentication/options.js';

/** Settings of a member, validated by the caller. */
export interface MemberOptions {
  readonly serverId: ServerId;
  /** The machine that the member runs on, by which an evacuation finds it. */
  readonly host?: SurveyResponse['host'];
  readonly sessionTimeoutMsMin: number;
  readonly sessionTimeoutMsMax: number;
  readonly ttlEnabled: boolean;
  readonly enforceQuota: boolean;
  readonly skipAcl: boolean;
  /** Whether a start continues above every zxid that the wall clock allows a lost history to have used. Otherwise zxids begin at 1. */
  readonly skipsUnseenHistory?: boolean;
  /** The credentials of the superuser, as `user:base64(sha1(user:password))`. */
  readonly superDigest: string | undefined;
  readonly authentication: AuthenticationOptions;
  /** The schemes that ACLs may name beside `world`, `auth`, `ip` and `digest`. */
  readonly aclSchemes: ReadonlySet<string>;
  /** How often empty containers and expired znodes are deleted, and how many per minute. */
  readonly containerCheckIntervalMs: number;
  readonly containerDeletesPerMinuteMax: number;
  /** The longest time between two flushes of the tree. */
  readonly treeFlushIntervalMs: number;
  /**
   * The requests per second that one caller may send to this member. Further requests are answered with `throttledOp`. 0 means no limit.
   */
  readonly requestsPerSecondMax: number;
  /** The bytes per second of one caller's requests and of the answers to its reads. 0 means no limit. */
  readonly bytesPerSecondMax: number;
  /** Approximate memory for the watches of one connection. Requests for more are answered with `throttledOp`. */
  readonly watchBytesPerConnectionMax: number;
  /** Requests of one connection that may wait for an answer before no more are read from it. */
  readonly outstandingRequestsMax: number;
  /** When the outstanding transactions reach this many bytes, the member stops reading from clients that write. */
  readonly outstandingBytesMax: number;
}

/** ZooKeeper's defaults, for a tick of two seconds. */
export const DEFAULT_MEMBER_OPTIONS: MemberOptions = {
  serverId: 0 as ServerId,
  sessionTimeoutMsMin: 4000,
  sessionTimeoutMsMax: 40_000,
  ttlEnabled: true,
  enforceQuota: false,
  skipAcl: false,
  superDigest: undefined,
  authentication: DEFAULT_AUTHENTICATION,
  aclSchemes: new Set(),
  containerCheckIntervalMs: 60_000,
  containerDeletesPerMinuteMax: 10_000,
  treeFlushIntervalMs: 1000,
  requestsPerSecondMax: 0,
  bytesPerSecondMax: 0,
  watchBytesPerConnectionMax: 64 * 1024 * 1024,
  outstandingRequestsMax: 1000,
  outstandingBytesMax: 64 * 1024 * 1024,
};
