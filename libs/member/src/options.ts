import type { ServerId } from '@corral/primitives';
import type { SurveyResponse } from '@corral/wire';
import { type AuthenticationOptions, DEFAULT_AUTHENTICATION } from './authentication/options.js';

/** Settings of a member, validated by the caller. */
export interface MemberOptions {
  readonly serverId: ServerId;
  /** The machine that it runs on, by which an evacuation finds it. */
  readonly host?: SurveyResponse['host'];
  readonly sessionTimeoutMsMin: number;
  readonly sessionTimeoutMsMax: number;
  readonly ttlEnabled: boolean;
  readonly enforceQuota: boolean;
  readonly skipAcl: boolean;
  /** `user:base64(sha1(user:password))` of the superuser. */
  readonly superDigest: string | undefined;
  readonly authentication: AuthenticationOptions;
  /** The schemes that ACLs may name beside `world`, `auth`, `ip` and `digest`. */
  readonly aclSchemes: ReadonlySet<string>;
  /** How often empty containers and expired znodes are deleted, and how many per minute. */
  readonly containerCheckIntervalMs: number;
  readonly containerDeletesPerMinuteMax: number;
  /** The longest time between two flushes of the tree. */
  readonly treeFlushIntervalMs: number;
  /** Requests of one caller at this member; 0: no limit. Those over it are answered with `throttledOp`. */
  readonly requestsPerSecondMax: number;
  /** Bytes of one caller's requests and of the answers to its reads; 0: no limit. */
  readonly bytesPerSecondMax: number;
  /** Approximate memory for the watches of one connection. Requests for more are answered with `throttledOp`. */
  readonly watchBytesPerConnectionMax: number;
  /** Requests of one connection that may wait for an answer before no more are read from it. */
  readonly outstandingRequestsMax: number;
  /** Bytes of outstanding transactions from which on no more is read from clients that write. */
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
