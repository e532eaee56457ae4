import { Injectable } from '@nestjs/common';
import type { ConnectionOptions } from 'node:tls';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { Host } from '../../../core/host/host.js';
import type { MemberState, MemberView } from '../responses.js';
import { type MemberAddress, memberAddresses } from './member-addresses.js';

const CONFIGURATION_MS_MAX = 1_000;
/** A learner that is no further behind than this is usually only reading. */
const LAG_NORMAL_MAX = 1_000;

/** What one member answered. */
export interface MemberAnswer extends MemberAddress {
  readonly report?: ServerReport;
  /** Why there is no report. */
  readonly problem?: string;
  readonly isReached: boolean;
  /** Whether the member cannot be asked, because its port is unknown or it does not allow `srvr`. */
  readonly isUnaskable?: boolean;
}

/** Asks every member of the ensemble for its status, which works even while there is no quorum. */
@Injectable()
export class EnsembleSurvey {
  #configuration = '';

  constructor(
    private readonly ensemble: Ensemble,
    private readonly host: Host,
  ) {}

  /** Returns the addresses of the members, from the last configuration that could be read. */
  async addresses(): Promise<readonly MemberAddress[]> {
    const { client, isConnected, options } = this.ensemble;
    if (isConnected) {
      const read = client.getConfig({ timeoutMs: CONFIGURATION_MS_MAX });
      this.#configuration = await read.then(
        ({ data }) => data.toString('utf8'),
        () => this.#configuration,
      );
    }
    return memberAddresses(this.#configuration, options.connect);
  }

  /** Asks all members. A member that does not answer gets an entry with a `problem`, and does not fail the call. */
  async ask(): Promise<readonly MemberAnswer[]> {
    const { tls } = this.ensemble.options;
    const credentials = typeof tls === 'function' ? tls() : tls;
    return Promise.all((await this.addresses()).map((address) => askMember(this.host, address, credentials)));
  }
}

async function askMember(
  host: Host,
  address: MemberAddress,
  tls: ConnectionOptions | undefined,
): Promise<MemberAnswer> {
  if (address.port === undefined) return { ...address, isReached: true, isUnaskable: true, problem: UNKNOWN_PORT };
  const answer = await host.askMember(address.host, address.port, 'srvr', tls);
  if (answer.kind === 'silent') return { ...address, isReached: false, problem: `does not answer: ${answer.reason}` };
  const report = readServerReport(answer.text);
  return report === undefined
    ? { ...address, isReached: true, isUnaskable: NOT_ALLOWED.test(answer.text), problem: problemIn(answer.text) }
    : { ...address, isReached: true, report };
}

const UNKNOWN_PORT = 'has an unknown client port; name all members in platform.connect';
const NOT_ALLOWED = /not in the whitelist|not executed/;

function problemIn(text: string): string {
  if (NOT_ALLOWED.test(text)) return 'does not allow the word srvr; add it to 4lw.commands.whitelist';
  return text.trim().split('\n')[0]?.slice(0, 200) || 'closed the connection without an answer';
}

/** `host:port`, with brackets around an IPv6 address. */
export function addressOf({ host, port }: MemberAddress): string {
  return `${host.includes(':') ? `[${host}]` : host}${port === undefined ? '' : `:${port}`}`;
}

/** Converts the members' answers to the form that the API returns. */
export function viewsOf(answers: readonly MemberAnswer[]): readonly MemberView[] {
  const reports = answers.flatMap(({ report }) => (report === undefined ? [] : [report]));
  const leader = reports.find(({ state }) => state === 'leader');
  const newest = leader?.zxid ?? reports.reduce((max, { zxid }) => (zxid > max ? zxid : max), 0n);
  const views = answers.map((answer): MemberView => {
    const { id, problem, report } = answer;
    const member = { ...(id === undefined ? {} : { id }), address: addressOf(answer) };
    if (report === undefined) return { ...member, state: stateWithoutReport(answer), problem: problem! };
    const { connections, outstandingRequests, state, version, zxid, znodes } = report;
    const lag = lagBehind(newest, zxid);
    return {
      ...member,
      state,
      lag,
      zxid: `0x${zxid.toString(16)}`,
      connections,
      outstandingRequests,
      znodes,
      version,
    };
  });
  return views.map((view) => {
    const trouble = troubleOf(view);
    return trouble === undefined ? view : { ...view, trouble };
  });
}

function troubleOf({ lag = 0, problem, state }: MemberView): string | undefined {
  if (state === 'unreachable') return problem ?? 'is unreachable';
  if (state === 'looking') return 'has no leader, and serves no clients';
  if (state === 'read-only') return 'is read-only';
  return lag > LAG_NORMAL_MAX ? `is ${lag} transactions behind the leader` : undefined;
}

function stateWithoutReport({ isReached, isUnaskable }: MemberAnswer): MemberView['state'] {
  if (!isReached) return 'unreachable';
  return isUnaskable === true ? 'unknown' : 'looking';
}

// What a member says of itself when it is asked `srvr`.

/** The figures of a member. Counters begin with its start. */
interface ServerReport {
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
