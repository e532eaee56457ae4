/**
 * The connection of one client of etcd. etcd's own client keeps a connection to every member, and so can use another one at once when
 * its member dies. This one connects to the next member at that moment, which spares the members two thirds of the connections.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { GrpcConnection, type GrpcRequest } from '../../leases/grpc-connection.js';
import type { Route } from '../network.js';

/** gRPC's default backoff, for the time when no member takes connections. */
const BACKOFF = { firstMs: 1000, factor: 1.6, jitter: 0.2, maxMs: 120_000 };
/** A write that was passed to a leader that has just died is lost, and etcd says so only after 7 s. A caller's deadline avoids that. */
const FIRST_DEADLINE_MS = 1000;
const DEADLINE_MS_MAX = 8000;
const RETRY_MS = 25;
const PREFIX_BYTES = 5;

interface Link {
  readonly connection: GrpcConnection;
  readonly port: number;
}

/** A call that is under way. */
export interface Stream {
  /** The port of its member. */
  readonly port: number;
  /** Resolves when the member has ended the call, or the connection has closed. */
  readonly ended: Promise<void>;
  send(messages: readonly Buffer[]): void;
}

export interface Answer {
  readonly message: Buffer;
  readonly port: number;
  readonly sentAtMs: number;
}

export class Channel {
  #link: Promise<Link> | undefined;
  #disconnect: (() => void) | undefined;

  constructor(readonly route: Route) {}

  /** Opens a stream in both directions, as soon as a member can be reached. */
  async stream(path: string, onMessage: (message: Buffer) => void, metadata?: Record<string, string>): Promise<Stream> {
    const { connection, port } = await this.#connected();
    let id = 0;
    const ended = new Promise<void>((onEnd) => {
      id = connection.openStream(path, { onData: splitMessages(onMessage), onEnd, onBroken: onEnd }, metadata);
    });
    return { port, ended, send: (messages) => connection.send(id, messages) };
  }

  /** Makes one call. @returns `undefined` if it failed. The deadline doubles with `failures`, so that a busy member is not flooded */
  async attempt(request: GrpcRequest, failures: number): Promise<Answer | undefined> {
    if (failures > 0) await delay(RETRY_MS);
    const { connection, port } = await this.#connected();
    const sentAtMs = performance.now();
    let timer: NodeJS.Timeout | undefined;
    return new Promise<Answer | undefined>((resolve) => {
      const fail = (): void => resolve(undefined);
      timer = setTimeout(fail, Math.min(DEADLINE_MS_MAX, FIRST_DEADLINE_MS * 2 ** failures));
      const onData = splitMessages((message) => resolve({ message, port, sentAtMs }));
      connection.start(request, { onData, onEnd: fail, onBroken: fail });
    }).finally(() => clearTimeout(timer));
  }

  /** Repeats a call until it succeeds. */
  async call(request: GrpcRequest): Promise<Answer> {
    for (let failures = 0; ; failures += 1) {
      const answer = await this.attempt(request, failures);
      if (answer !== undefined) return answer;
    }
  }

  /** Ends the calls that are under way. The next one connects again, and prefers another member. */
  disconnect(): void {
    this.#disconnect?.();
  }

  /** Resolves with the connection, and opens one if there is none. It never settles once the network is closed. */
  #connected(): Promise<Link> {
    return (this.#link ??= this.#connect());
  }

  async #connect(): Promise<Link> {
    const { network } = this.route;
    for (let backoffMs = BACKOFF.firstMs; ; backoffMs = Math.min(BACKOFF.maxMs, backoffMs * BACKOFF.factor)) {
      for (const port of this.route.ports) {
        if (network.isClosed) return new Promise(() => undefined);
        const link = await this.#dial(port);
        if (link !== undefined) return link;
      }
      await delay(network.jitteredMs(backoffMs, 1 - BACKOFF.jitter, 1 + BACKOFF.jitter), undefined, { ref: false });
    }
  }

  #dial(port: number): Promise<Link | undefined> {
    const { route } = this;
    const socket = route.connect(port);
    if (socket === undefined) return Promise.resolve(undefined);
    this.#disconnect = () => socket.destroy();
    return new Promise((resolve) => {
      socket.once('close', () => resolve(undefined));
      socket.once('connect', () => {
        socket.once('close', () => {
          this.#link = undefined;
          route.moveFrom(port);
        });
        resolve({ connection: new GrpcConnection(`127.0.0.1:${port}`, socket), port });
      });
    });
  }
}

/** Splits the data of a call into messages. Each message is preceded by a flag and its length. */
function splitMessages(onMessage: (message: Buffer) => void): (data: Buffer) => void {
  let rest: Buffer = Buffer.alloc(0);
  return (data) => {
    rest = rest.length === 0 ? data : Buffer.concat([rest, data]);
    while (rest.length >= PREFIX_BYTES) {
      const end = PREFIX_BYTES + rest.readUInt32BE(1);
      if (rest.length < end) return;
      onMessage(rest.subarray(PREFIX_BYTES, end));
      rest = rest.subarray(end);
    }
  };
}
