/** How a simulated client chooses a platform, and how long it waits after a failure. */
import { connect, type Socket } from 'node:net';

const BACKOFF_MS_MIN = 250;

/** The start of an HTTP response. */
export interface Head {
  readonly status: number;
  readonly retryAfterMs: number;
  readonly bodyLength: number;
  /** Where the body begins. */
  readonly end: number;
}

/** `undefined` while part of it is missing. */
export function headOf(response: string): Head | undefined {
  const end = response.indexOf('\r\n\r\n');
  if (end < 0) return undefined;
  const text = response.slice(0, end);
  return {
    status: Number(text.slice(9, 12)),
    retryAfterMs: 1000 * Number(/\r\nretry-after: (\d+)/i.exec(text)?.[1] ?? 0),
    bodyLength: Number(/\r\ncontent-length: (\d+)/i.exec(text)?.[1] ?? 0),
    end: end + 4,
  };
}

/** Of the leases of instances and of locks. */
export interface LeaseTimes {
  readonly ttlMs: number;
  readonly heartbeatMs: number;
}

/** What all clients of a fleet share. */
export class Network {
  /** Responses with 429 or 5xx. */
  refusals = 0;
  isClosed = false;
  #routes = 0;

  constructor(
    readonly ports: readonly number[],
    readonly random: () => number,
    /** How long a client waits for a response. */
    readonly timeoutMs: number,
  ) {}

  /** New clients take the platforms in turn. */
  route(): Route {
    return new Route(this, this.#routes++);
  }
}

/** A client stays with its platform until that fails it. */
export class Route {
  readonly #address: string;
  #index: number;
  #failures = 0;

  constructor(
    readonly network: Network,
    index: number,
  ) {
    this.#index = index;
    this.#address = `127.0.1.${1 + (index % 251)}`;
  }

  get port(): number {
    return this.network.ports[this.#index % this.network.ports.length]!;
  }

  /** Clients have different addresses: with only one, Linux takes milliseconds to find a free port for each of 10,000 connections. */
  connect(): Socket {
    const socket = connect({ host: '127.0.0.1', port: this.port, localAddress: this.#address, noDelay: true });
    return socket.setEncoding('latin1').on('error', () => undefined);
  }

  succeeded(): void {
    this.#failures = 0;
  }

  moveOn(): void {
    this.#index += 1;
  }

  /** Without `head` the connection failed. @returns how long to wait: `Retry-After`, plus an exponential backoff with full jitter */
  failed(head: Head | undefined, backoffMsMax: number): number {
    if (head !== undefined) this.network.refusals += 1;
    if (head?.status !== 429) this.moveOn();
    const backoffMs = Math.min(backoffMsMax, BACKOFF_MS_MIN * 2 ** this.#failures++);
    return (head?.retryAfterMs ?? 0) + this.network.random() * backoffMs;
  }
}
