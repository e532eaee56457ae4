import type { TestHost } from '@corral/client/testing';
import { type Endpoint, MemorySocket } from './memory-socket.js';

const FIRST_CALLER_PORT = 40_000;

interface Listener {
  readonly host: TestHost;
  readonly accept: (socket: MemorySocket) => void;
}

/** One direction of a connection. */
interface Link {
  readonly from: TestHost;
  readonly to: TestHost;
  readonly inFlight: (() => void)[];
  /** Holds each message back for its travel time. It is absent if messages take no time. */
  readonly delay?: ((arrive: () => void) => void) | undefined;
}

/** Connections between simulated hosts: from callers to platforms, and from platforms to what they probe and notify. */
export class MemoryNetwork {
  readonly #post: (deliver: () => void) => void;
  readonly #listeners = new Map<string, Listener>();
  readonly #sockets = new Map<MemorySocket, TestHost>();
  readonly #silenced = new Set<TestHost>();
  readonly #stalled = new Set<Link>();
  #nextPort = FIRST_CALLER_PORT;

  /** `post` runs a function in the next step of the simulation. */
  constructor(post: (deliver: () => void) => void) {
    this.#post = post;
  }

  /** Accepts connections, for example with `(socket) => httpServer.emit('connection', socket)`. The returned function stops that. */
  listen(host: TestHost, endpoint: Endpoint, accept: Listener['accept']): () => void {
    const key = keyOf(endpoint);
    if (this.#listeners.has(key)) throw new Error(`${key} is in use`);
    this.#listeners.set(key, { host, accept });
    return () => void this.#listeners.delete(key);
  }

  /** The socket emits `connect`, or fails with ECONNREFUSED. What is written before that is sent afterwards. */
  connect(from: TestHost, remote: Endpoint, sourceAddress = '127.0.0.1'): MemorySocket {
    const local = { address: sourceAddress, port: this.#nextPort++ };
    const listener = this.#listeners.get(keyOf(remote));
    if (listener === undefined) {
      const socket = new MemorySocket(local, remote, () => undefined);
      socket.connecting = true;
      const error = Object.assign(new Error(`connect ECONNREFUSED ${keyOf(remote)}`), { code: 'ECONNREFUSED' });
      this.#send({ from, to: from, inFlight: [] }, () => socket.destroy(error));
      return socket;
    }
    const out: Link = { from, to: listener.host, inFlight: [], delay: from.openDelayLine() };
    const back: Link = { from: listener.host, to: from, inFlight: [], delay: from.openDelayLine() };
    const near: MemorySocket = new MemorySocket(local, remote, (arrive) => this.#send(out, () => arrive(far)));
    const far: MemorySocket = new MemorySocket(remote, local, (arrive) => this.#send(back, () => arrive(near)));
    this.#own(from, near);
    this.#own(listener.host, far);
    this.#send(out, () => listener.accept(far));
    // The system completes the handshake, also for a frozen process.
    near.connecting = true;
    this.#send(back, () => {
      near.connecting = false;
      near.emit('connect');
    });
    return near;
  }

  /** Blocks all traffic to and from the host until `heal`. Its connections stay open. */
  silence(host: TestHost): void {
    this.#silenced.add(host);
  }

  /** Ends `silence`. What was sent meanwhile arrives late, as TCP would deliver it. */
  heal(host: TestHost): void {
    this.#silenced.delete(host);
    for (const link of this.#stalled) this.#post(() => this.#flush(link));
  }

  /** Simulates the end of the host's process: its ports close, and its peers see their connections end. */
  release(host: TestHost): void {
    for (const [key, listener] of this.#listeners) if (listener.host === host) this.#listeners.delete(key);
    for (const [socket, owner] of this.#sockets) {
      if (owner !== host) continue;
      this.#sockets.delete(socket);
      socket.hangUp();
    }
  }

  #own(host: TestHost, socket: MemorySocket): void {
    this.#sockets.set(socket, host);
    socket.once('close', () => this.#sockets.delete(socket));
  }

  #send(link: Link, arrive: () => void): void {
    const enqueue = (): void => {
      if (link.inFlight.push(arrive) === 1) this.#post(() => this.#flush(link));
    };
    if (link.delay === undefined) enqueue();
    else link.delay(enqueue);
  }

  #flush(link: Link): void {
    if (this.#silenced.has(link.from) || this.#silenced.has(link.to)) return void this.#stalled.add(link);
    this.#stalled.delete(link);
    for (const arrive of link.inFlight.splice(0)) link.to.deliver(arrive);
  }
}

const keyOf = ({ address, port }: Endpoint): string => `${address}:${port}`;

/** Where the requests for a URL go. */
export function endpointOf(url: URL): Endpoint {
  return { address: url.hostname, port: Number(url.port || 80) };
}
