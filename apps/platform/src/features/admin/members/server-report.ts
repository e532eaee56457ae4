/** What a member says of itself when it is asked `srvr`. */

import type { MemberState } from '../responses.js';

/** The figures of a member. Counters begin with its start. */
export interface ServerReport {
  readonly state: MemberState;
  readonly version: string;
  readonly zxid: bigint;
  readonly requestCount: number;
  readonly connections: number;
  readonly outstandingRequests: number;
  readonly znodes: number;
}

const STATES: ReadonlySet<string> = new Set(['leader', 'follower', 'observer', 'standalone', 'read-only']);

/** Reads the answer of Corral's members and of Apache's. `undefined`: it is none, and says why in words. */
export function readServerReport(text: string): ServerReport | undefined {
  const field = (label: string): string => new RegExp(`^${label}: *(.*)$`, 'm').exec(text)?.[1]?.trim() ?? '';
  const mode = field('Mode');
  if (!STATES.has(mode)) return undefined;
  return {
    state: mode as MemberState,
    version: versionOf(field('Zookeeper version')),
    zxid: BigInt(field('Zxid') || 0),
    requestCount: Number(field('Received')),
    connections: Number(field('Connections')),
    // Apache's server counts down before it counts up, so that it can say -1.
    outstandingRequests: Math.max(0, Number(field('Outstanding'))),
    znodes: Number(field('Node count')),
  };
}

/** `Corral 0.1.0`, or `ZooKeeper 3.9.3` without the hash of its commit. */
function versionOf(text: string): string {
  const [, zookeeper = '', corral] = /^([^-,]*)-?(?:corral-([^-,]*))?/.exec(text) ?? [];
  return corral === undefined ? `ZooKeeper ${zookeeper}` : `Corral ${corral}`;
}

const COUNTER_BITS = 32n;

/** How many transactions a member is behind the leader; after an election, those of the new epoch. */
export function lagBehind(leader: bigint, member: bigint): number {
  if (member >= leader) return 0;
  const counter = (zxid: bigint): bigint => BigInt.asUintN(32, zxid);
  const isSameEpoch = leader >> COUNTER_BITS === member >> COUNTER_BITS;
  return Number(isSameEpoch ? counter(leader) - counter(member) : counter(leader));
}
