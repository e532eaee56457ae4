import { isDeepStrictEqual } from 'node:util';
import { CURRENT } from './current-search.js';
import { PlatformUnreachableError } from './errors.js';
import { loadSockets, PlatformSocket } from './platform-socket.js';
import { type PlatformTimers, TimeoutError, timersOf } from './timers.js';
import type { Transport } from './transport.js';

/** A `PlatformClient` shares its choice of a platform with its sockets through these functions. */
export interface PlatformChoice {
  /** The URLs, beginning with the preferred one. */
  urls(): readonly string[];
  token(): string | undefined;
  prefer(url: string): void;
  /** Prefers another platform than this one. */
  leave(url: string, isSilent: boolean): void;
}

/** Opens the WebSockets of a `PlatformClient`, at the platform that also gets its requests. */
export class PlatformSockets {
  readonly load = loadSockets;
  readonly #open = new Set<PlatformSocket>();
  readonly #timers: PlatformTimers;

  constructor(
    private readonly choice: PlatformChoice,
    private readonly transport: Transport,
    timers: PlatformTimers,
  ) {
    this.#timers = timersOf({ isBackground: true }, timers);
  }

  /** Whether the client has only one URL, which is usually a load balancer. */
  get hasOneUrl(): boolean {
    return this.choice.urls().length === 1;
  }

  /**
   * Upgrades the idle connection to the preferred platform, so that a process stays there even behind a load balancer. The result is
   * `undefined` if the upgrade is refused. @throws PlatformUnreachableError
   */
  upgrade(path: string, timeoutMs: number): Promise<PlatformSocket | undefined> {
    const url = this.choice.urls()[0]!;
    return this.#upgrade(url, path, timeoutMs, this.transport.poolOptions(url));
  }

  /**
   * Opens a socket at the first of these URLs that takes a connection. A closed port costs no request, so this is cheap to repeat during
   * an outage. The result is `undefined` if the upgrade is refused. @throws PlatformUnreachableError
   */
  async dial(path: string, timeoutMs: number, urls = this.choice.urls()): Promise<PlatformSocket | undefined> {
    const failures: { readonly url: string; readonly cause: Error }[] = [];
    for (const url of urls) {
      const raw = await this.transport.dial(url, timeoutMs);
      if (raw instanceof Error) {
        failures.push({ url, cause: raw });
        if (raw instanceof TimeoutError) this.choice.leave(url, true);
        continue;
      }
      try {
        const socket = await this.#upgrade(url, path, timeoutMs, { createConnection: () => raw });
        if (socket === undefined) raw.destroy();
        return socket;
      } catch (error) {
        raw.destroy();
        throw error;
      }
    }
    throw new PlatformUnreachableError(failures);
  }

  /** Whether the token and the certificate are still those with which the socket was opened. */
  hasCurrentCredentials({ target }: PlatformSocket): boolean {
    return target.token === this.choice.token() && isDeepStrictEqual(target.certificate, this.transport.tls()?.cert);
  }

  /** Prefers another platform than that of the socket, because it has asked for that or `isSilent`. */
  leave({ address, target }: PlatformSocket, isSilent: boolean): void {
    this.choice.leave(target.url, isSilent);
    if (address !== undefined) this.transport.putLast(address);
  }

  /** Breaks the open sockets, as closing the client breaks its requests. */
  close(): void {
    for (const socket of this.#open) {
      const { isClosed, listener } = socket;
      socket.close();
      if (!isClosed) listener?.onClose('broken');
    }
  }

  async #upgrade(
    url: string,
    path: string,
    timeoutMs: number,
    connection: object,
  ): Promise<PlatformSocket | undefined> {
    const token = this.choice.token();
    const target = { url, token, certificate: this.transport.tls()?.cert };
    const headers = { prefer: CURRENT, ...(token !== undefined && { authorization: `Bearer ${token}` }) };
    const limit = { timeoutMs, timers: this.#timers };
    const socket = await PlatformSocket.open(target, path, { ...connection, headers }, limit).catch((cause: Error) => {
      this.choice.leave(url, true);
      throw new PlatformUnreachableError([{ url, cause }]);
    });
    if (socket === undefined) return undefined;
    for (const earlier of this.#open) if (earlier.isClosed) this.#open.delete(earlier);
    this.#open.add(socket);
    this.choice.prefer(url);
    return socket;
  }
}
