import type { ConnectRequest } from '@corral/model';
import { type BackoffLimits, backoffMs, formatHost, NO_SESSION } from '@corral/primitives';
import { ConnectTimeoutError, type UnreachedServer } from '../errors/connection-errors.js';
import { TlsError } from '../errors/tls-error.js';
import type { ClientSettings } from '../options.js';
import type { HostAddress } from '../ports/transport.js';
import { sendFourLetterWord } from './four-letter-word.js';
import { HostRotation, ServerChooser } from './server-choice.js';
import { ServerConnection, type ServerConnectionListener } from './server-connection.js';

/** Far below a session timeout, so that a server that is back is found in time. */
const BACKOFF_LIMITS: BackoffLimits = { minMs: 100, maxMs: 1000 };
/** A host that has lost its power does not refuse connections. Waiting for it would take longer than the election of its successor. */
const OPEN_MS_MIN = 250;
/** A socket may take this many times as long to open as the last one did, which allows for distant and busy servers. */
const OPEN_TIME_FACTOR = 4;
const PROBE_BYTES_MAX = 4096;

/** Opens one connection after the other, and decides to which server and when. */
export class Dialer {
  /** The server of the last attempt. */
  address: HostAddress | undefined;
  readonly #settings: ClientSettings;
  readonly #hosts: HostRotation;
  readonly #chooser: ServerChooser;
  #stopProbes: readonly (() => void)[] = [];
  /** Before the first connection, the servers are taken to be far away. */
  #lastOpenMs = OPEN_MS_MIN;
  #timer: unknown;
  #hasWorked = false;
  #failureCount = 0;
  /** The TLS fault that was found in this round over the hosts. */
  #fault: TlsError | undefined;
  /** Why the last attempt at each server failed. */
  readonly #failures = new Map<string, Error>();
  /** How often each server has missed the time for an answer since the last connection. */
  readonly #timeouts = new Map<string, number>();

  constructor(settings: ClientSettings) {
    this.#settings = settings;
    this.#hosts = new HostRotation(settings.servers.hosts, settings.random, BACKOFF_LIMITS);
    this.#chooser = new ServerChooser(settings.servers.hosts);
  }

  get hasAlternative(): boolean {
    return this.#hosts.size > 1 || this.#chooser.isIndirect;
  }

  /** Takes the text of `/zookeeper/config`, which the present server has sent. */
  learnMembers(configuration: string): void {
    this.#chooser.learn(configuration, this.address!);
    const { choice, isIndirect } = this.#chooser;
    this.#hosts.use(choice, this.address!);
    if (isIndirect && choice.preferred.length > 1 && choice.fallbacks.length > 0)
      this.#probe([...choice.preferred, ...choice.fallbacks]);
  }

  /** Finds out which addresses work while the client is connected, because after a failure there is no time for that. */
  #probe(addresses: readonly HostAddress[]): void {
    const { connectTimeoutMs: timeoutMs, timers, transport } = this.#settings;
    const answering: HostAddress[] = [];
    let pendingCount = addresses.length;
    for (const stop of this.#stopProbes) stop();
    this.#stopProbes = addresses.map((address) =>
      sendFourLetterWord({ address, timeoutMs, timers, transport, sizeBytesMax: PROBE_BYTES_MAX }, 'srvr', (answer) => {
        if (answer?.includes('Mode: ') === true) answering.push(address);
        pendingCount -= 1;
        if (pendingCount > 0) return;
        this.#chooser.probed(answering);
        this.#hosts.use(this.#chooser.choice, this.address!);
      }),
    );
  }

  /** Calls `due` when it is time for the next attempt: at once, or after a backoff. */
  schedule(afterLoss: boolean, due: (address: HostAddress) => void): void {
    const { address, delayMs } = this.#hosts.next(afterLoss);
    this.#timer = this.#settings.timers.setTimeout(() => {
      due(address);
    }, delayMs);
  }

  dial(address: HostAddress, handshake: ConnectRequest, owner: ServerConnectionListener): ServerConnection {
    const { replySizeBytesMax, timers, transport } = this.#settings;
    const connectTimeoutMs =
      handshake.sessionId === NO_SESSION ? this.#newSessionMs(address) : this.#settings.connectTimeoutMs;
    this.address = address;
    const openTimeoutMs = this.#openTimeoutMs(address, connectTimeoutMs);
    return new ServerConnection(
      { transport, timers, address, handshake, connectTimeoutMs, openTimeoutMs, replySizeBytesMax },
      owner,
    );
  }

  /** The time doubles with each miss, so that a server that is merely slow is reached in a later round. */
  #openTimeoutMs(address: HostAddress, maxMs: number): number {
    if (!this.hasAlternative) return maxMs;
    const minMs = Math.min(maxMs, Math.max(OPEN_MS_MIN, Math.ceil(OPEN_TIME_FACTOR * this.#lastOpenMs)));
    return backoffMs(this.#timeouts.get(formatHost(address)) ?? 0, { minMs, maxMs });
  }

  /** A new session has to reach the disk first: with a constant time, a client would never connect to an ensemble whose disks are slower. */
  #newSessionMs(address: HostAddress): number {
    const { connectTimeoutMs, sessionTimeoutMs } = this.#settings;
    const limits = { minMs: connectTimeoutMs, maxMs: Math.max(connectTimeoutMs, sessionTimeoutMs) };
    return backoffMs(this.#timeouts.get(formatHost(address)) ?? 0, limits);
  }

  /** All servers, that of the last failed attempt at the end. */
  get unreached(): UnreachedServer[] {
    const untried = this.#settings.servers.hosts.map(formatHost).filter((server) => !this.#failures.has(server));
    return [
      ...untried.map((server) => ({ server, cause: undefined })),
      ...Array.from(this.#failures, ([server, cause]) => ({ server, cause })),
    ];
  }

  /** Whether an attempt at the present server has failed since the last connection. */
  get hasFailed(): boolean {
    return this.address !== undefined && this.#failures.has(formatHost(this.address));
  }

  /** The connection is established: resets the backoff. */
  worked(openMs: number): void {
    this.#lastOpenMs = openMs;
    this.#hasWorked = true;
    this.#failures.clear();
    this.#timeouts.clear();
    this.#hosts.worked();
  }

  /**
   * An attempt has failed, or the connection is lost. Returns the TLS fault that makes further attempts pointless: one was found in a whole round over the hosts, and the
   * client has never been connected.
   */
  failed(cause: Error): TlsError | undefined {
    if (this.address !== undefined) {
      const server = formatHost(this.address);
      this.#failures.delete(server);
      this.#failures.set(server, cause);
      if (cause instanceof ConnectTimeoutError) this.#timeouts.set(server, (this.#timeouts.get(server) ?? 0) + 1);
    }
    if (this.#hasWorked) return undefined;
    if (cause instanceof TlsError) this.#fault = cause;
    this.#failureCount += 1;
    if (this.#failureCount % this.#hosts.size !== 0) return undefined;
    const fault = this.#fault;
    this.#fault = undefined;
    return fault;
  }

  /** Connects to the same server next, without a backoff: it has just answered, and the client's ephemerals are missing until then. */
  again(): void {
    this.#hosts.worked();
    if (this.address !== undefined) this.prefer(this.address);
  }

  /** Connects to this server next. */
  prefer(address: HostAddress): void {
    this.#hosts.prefer(address);
  }

  cancel(): void {
    for (const stop of this.#stopProbes) stop();
    this.#settings.timers.clearTimeout(this.#timer);
  }
}
