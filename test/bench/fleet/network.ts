/** What the simulated clients of one fleet share, and how each of them chooses its server. */
import { connect, type Socket } from 'node:net';
import { backoffMs } from '@corral/primitives';
import { type ClientRules, PRESENT_RULES } from './corral/client-rules.js';

/**
 * For this long after a refused connection, other clients count the port as closed without dialing it. A refusal costs the server
 * nothing, but during a restart 25,000 of them a second would make the generator take one of the servers' two cores.
 */
const REFUSAL_MEMORY_MS = 100;
const PAUSE_MS_MAX = 4000;

/** What must not happen, by the names of the instances and locks that it happened to. */
export interface Faults {
  /** A watcher lost a live instance. */
  readonly disappeared: string[];
  /** A server told a host that the lease of a live instance was over. */
  readonly expired: string[];
  readonly lostLocks: string[];
}

export type NetworkCounts = Record<keyof Faults | keyof Network['refusals'] | keyof Network['traffic'], number>;

/** The clients' view of the servers, and the counts of what they were answered. */
export class Network {
  readonly faults: Faults = { disappeared: [], expired: [], lostLocks: [] };
  /** HTTP responses with the status 429, and with a status of 500 or more. */
  readonly refusals = { tooManyRequests: 0, serverErrors: 0 };
  /** The connections that the clients have established, and the requests that they have given up. */
  readonly traffic = { connections: 0, timeouts: 0 };
  /** The last answer that a client retries although no outage explains it. It tells why a fleet does not converge. */
  lastRejection: string | undefined;
  /** Once this flag is set, no client sends anything. */
  isClosed = false;
  /** Grows whenever all clients return to their first server. */
  generation = 0;
  readonly #refusedAtMs = new Map<number, number>();
  #routes = 0;

  constructor(
    readonly ports: readonly number[],
    readonly random: () => number,
    readonly rules: ClientRules = PRESENT_RULES,
  ) {}

  get counts(): NetworkCounts {
    const { disappeared, expired, lostLocks } = this.faults;
    return {
      ...this.refusals,
      ...this.traffic,
      disappeared: disappeared.length,
      expired: expired.length,
      lostLocks: lostLocks.length,
    };
  }

  /** New clients take the servers in turn. */
  route(): Route {
    return new Route(this, this.#routes++);
  }

  /** Every client prefers its first server again, so that an earlier storm does not decide where the clients of the next one go. */
  resetRoutes(): void {
    this.generation += 1;
  }

  /** @returns `undefined` if the port has just refused a connection */
  connect(port: number, localAddress: string): Socket | undefined {
    if (performance.now() < (this.#refusedAtMs.get(port) ?? -Infinity) + REFUSAL_MEMORY_MS) return undefined;
    const socket = connect({ host: '127.0.0.1', port, localAddress, noDelay: true });
    socket.once('connect', () => (this.traffic.connections += 1));
    return socket.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (code === 'ECONNREFUSED') this.#refusedAtMs.set(port, performance.now());
      if (code === 'EMFILE') this.lastRejection = `${message}; raise the limit of open files`;
    });
  }

  /** A random duration between `low` and `high` times `durationMs`. */
  jitteredMs(durationMs: number, low: number, high: number): number {
    return durationMs * (low + (high - low) * this.random());
  }
}

/** The servers of one client. The client stays with the server that answered last. */
export class Route {
  /** Called with a server that gave no answer to a request which another server then answered. */
  readonly onSilent: ((port: number) => void)[] = [];
  #timeoutsInARow = 0;
  #hasTimedOut = false;
  readonly #index: number;
  #preferred = 0;
  #generation = -1;

  constructor(
    readonly network: Network,
    index: number,
  ) {
    this.#index = index;
  }

  /** The ports in the order in which the client tries them. */
  get ports(): number[] {
    const { generation, ports } = this.network;
    const first = this.#generation === generation ? this.#preferred : this.#index;
    return ports.map((_, offset) => ports[(first + offset) % ports.length]!);
  }

  /** Clients have different addresses: with only one, Linux takes milliseconds to find a free port for each of 10,000 connections. */
  connect(port: number): Socket | undefined {
    return this.network.connect(port, `127.0.1.${1 + (this.#index % 251)}`);
  }

  noteTimeout(): void {
    this.network.traffic.timeouts += 1;
    this.#hasTimedOut = true;
  }

  /** The pause of a client of Corral after a failed attempt, as `RetryPauses` computes it. */
  pauseMs(minMs: number): number {
    const backsOff = this.#hasTimedOut && this.network.rules.sparesPlatforms;
    const doublings = backsOff ? this.#timeoutsInARow++ : (this.#timeoutsInARow = 0);
    this.#hasTimedOut = false;
    return this.network.jitteredMs(backoffMs(doublings, { minMs, maxMs: PAUSE_MS_MAX }), 0.5, 1.5);
  }

  prefer(port: number): void {
    this.#timeoutsInARow = 0;
    this.#preferred = this.network.ports.indexOf(port);
    this.#generation = this.network.generation;
  }

  /** Prefers another server. It is chosen at random, so that the clients of one server do not all go to the same one. */
  moveFrom(port: number): void {
    const others = this.network.ports.filter((each) => each !== port);
    this.prefer(others[Math.floor(this.network.random() * others.length)]!);
  }
}
