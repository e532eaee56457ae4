/** Counts the connections of a supervised program in Linux's socket tables, so that a drain can tell when it is idle. */
import type { InstanceActivity } from '@corral/registry';
import { execFileSync } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { Socket } from 'node:net';
import { connectionKey, isAnswered, judge, type Judgement, parseTraffic } from './connection-traffic.js';
import { liveProcesses } from './process-table.js';
import { withDescendants } from './process-tree.js';
import { acceptedAt, connectionsOf, parseSocketTable, sinceClosedMs, type SocketEntry } from './socket-table.js';
import { unlessUnreadable } from './unless-unreadable.js';

// A caller that connects for each call, and closes the connection itself, leaves no socket on the server's machine. Linux counts such
// connections only for a whole network namespace. So each accepted connection that no socket of another listener explains may have been
// the program's. That is exact in a container. On a shared host, such a caller of another program makes a drain longer, but never shorter.

/** Closed sockets stay in the table for a minute, so an older list of them explains nothing. */
const LIST_AGE_MS_MAX = 10_000;

/** Reads the number of accepted connections from the text of `/proc/net/snmp`. */
export function acceptedCountIn(text: string): number | undefined {
  const [names = [], values = []] = (text.match(/^Tcp:.*/gm) ?? []).map((line) => line.split(' '));
  const value = values[names.indexOf('PassiveOpens')];
  return value === undefined ? undefined : Number(value);
}

/** Remembers when a connection last arrived that may have been the program's. Times are monotonic. */
export class Arrivals {
  #last:
    { readonly count: number; readonly atMs: number; readonly others?: ReadonlySet<string> | undefined } | undefined;
  #arrivedAtMs: number | undefined;

  /** `others` are the connections of other listeners. Listing them is costly, so only a drain does it. */
  note(count: number | undefined, nowMs: number, others?: ReadonlySet<string>): void {
    const last = this.#last;
    if (count === undefined) return;
    const known = last !== undefined && nowMs - last.atMs < LIST_AGE_MS_MAX ? last.others : undefined;
    // A bare count between two lists would take the connections of others for the program's.
    if (others === undefined && known !== undefined) return;
    const explainedCount = known === undefined ? 0 : [...others!].filter((key) => !known.has(key)).length;
    if (last !== undefined && count - last.count > explainedCount) this.#arrivedAtMs = nowMs;
    this.#last = { count, atMs: nowMs, others };
  }

  sinceMs(nowMs: number): number | undefined {
    return this.#arrivedAtMs === undefined ? undefined : nowMs - this.#arrivedAtMs;
  }
}

const COUNT_INTERVAL_MS = 1000;
const SS_MS_MAX = 1000;
const SS_BYTES_MAX = 64 * 1024 * 1024;

/**
 * The inodes of the listeners that belong to this process's descendants. They are cached, because finding them means reading all
 * descriptors of those processes.
 */
let ownListeners: ReadonlySet<string> = new Set();
/** The last verdict on each open connection. The key has the inode, because a later connection may have the same ports. */
let judgements: ReadonlyMap<string, Judgement> = new Map();
const arrivals = new Arrivals();
let isCounting = false;
/** How often this process has connected to its own machine, as its health check does. Those connections are no calls. */
let ownCount = 0;

/** Counts the accepted connections from now on, so that a drain knows at once whether the program was being called. */
export function countArrivals(): void {
  if (isCounting) return;
  isCounting = true;
  subscribe('net.client.socket', (message) => {
    const { socket } = message as { socket: Socket };
    socket.once('connect', () => {
      if (socket.remoteAddress === socket.localAddress || socket.remoteAddress?.startsWith('127.')) ownCount += 1;
    });
  });
  setInterval(() => arrivals.note(acceptedCount(), performance.now()), COUNT_INTERVAL_MS).unref();
}

function acceptedCount(): number | undefined {
  const count = acceptedCountIn(readTable('/proc/net/snmp'));
  return count === undefined ? undefined : count - ownCount;
}

/**
 * The connections that the descendants of this process have accepted at these ports. Returns `undefined` if the system has no socket
 * tables, or if none of the descendants listens at the first port. The program may then be in another network namespace, as with
 * `docker run`, where its connections are invisible and it would always seem idle.
 */
export function openConnections(ports: readonly number[]): InstanceActivity | undefined {
  const count = acceptedCount();
  const table = readTable('/proc/net/tcp') + readTable('/proc/net/tcp6');
  const sockets = parseSocketTable(table);
  const others = sockets.filter(({ port, state }) => state === 'listening' && !ports.includes(port));
  arrivals.note(count, performance.now(), acceptedAt(table, new Set(others.map(({ port }) => port))));
  const listeners = sockets.filter(({ port, state }) => state === 'listening' && ports.includes(port));
  if (!listeners.some(({ inode, port }) => port === ports[0] && ownListeners.has(inode))) {
    const held = listeners.length === 0 ? new Set<string>() : socketsOfDescendants();
    ownListeners = new Set(listeners.map(({ inode }) => inode).filter((inode) => held.has(inode)));
  }
  const own = listeners.filter(({ inode }) => ownListeners.has(inode));
  if (!own.some(({ port }) => port === ports[0])) return undefined;
  const connections = connectionsOf(own, sockets);
  const open = connections.filter(({ state }) => state === 'open');
  // Some programs never close the sockets of clients that have gone, so half-closed ones prove neither work nor idleness.
  if (open.length === 0 && connections.length > 0) return undefined;
  if (open.length === 0) {
    const ages = [sinceClosedMs(table, ports), arrivals.sinceMs(performance.now())].filter((ms) => ms !== undefined);
    return { connections: 0, peers: [], sinceClosedMs: ages.length === 0 ? undefined : Math.min(...ages) };
  }
  return { connections: open.length, peers: open.map(({ peer }) => peer), ...callsOn(open, ports) };
}

/**
 * Infers the calls from the traffic of the connections. The kernel reports that only through netlink, which Node.js does not speak, so
 * this function runs `ss` of iproute2. Without that program, it returns nothing. It never returns that there is no call, because traffic
 * cannot prove that.
 */
function callsOn(open: readonly SocketEntry[], ports: readonly number[]): Partial<InstanceActivity> {
  const filter = ports.map((port) => `sport = :${port}`).join(' or ');
  const options = { encoding: 'latin1', timeout: SS_MS_MAX, maxBuffer: SS_BYTES_MAX, stdio: 'pipe' } as const;
  const traffic = parseTraffic(unlessUnreadable(() => execFileSync('ss', ['-tin', filter], options)) ?? '');
  const current = new Map<string, Judgement>();
  const uses = open.map((socket) => {
    const key = `${connectionKey(socket)} ${socket.inode}`;
    const [found, before] = [traffic.get(connectionKey(socket)), judgements.get(key)];
    // `ss` can time out on a busy machine, which must not end the wait for a call.
    const judgement = found === undefined ? before : judge(found, before);
    if (judgement !== undefined) current.set(key, judgement);
    return judgement?.use;
  });
  judgements = current;
  const busy = open.filter((_, at) => uses[at] === 'call');
  const hasOpenRequest = [...current.values()].some((each) => each.hasOpenRequest);
  const answered = [...current.values()].filter((each) => !each.hasOpenRequest && isAnswered(each));
  return {
    isAnswered: answered.length === open.length,
    ...(busy.length > 0 && { calls: busy.length, hasOpenRequest, peers: busy.map(({ peer }) => peer) }),
    ...(uses.every((use) => use === 'polled') && { isOnlyPolled: true }),
  };
}

function readTable(path: string): string {
  return unlessUnreadable(() => readFileSync(path, 'latin1')) ?? '';
}

function socketsOfDescendants(): Set<string> {
  const inodes = new Set<string>();
  for (const pid of withDescendants([process.pid], liveProcesses() ?? [])) {
    for (const descriptor of unlessUnreadable(() => readdirSync(`/proc/${pid}/fd`)) ?? []) {
      const target = unlessUnreadable(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`));
      const [, inode] = /^socket:\[(\d+)\]$/.exec(target ?? '') ?? [];
      if (inode !== undefined) inodes.add(inode);
    }
  }
  return inodes;
}
