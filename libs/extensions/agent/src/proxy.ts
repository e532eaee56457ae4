import type { Timers } from '@corral/client';
import { lastKnownLookup } from '@corral/client/internal';
import type { GroupStatus } from '@corral/failover';
import { errorCodeOf, formatHost, type Logger } from '@corral/primitives';
import { type Address, listen, parseAddress, PROXY_SOCKET, splice } from '@corral/run';
import { HostClock } from '@corral/timing';
import { connect, createServer, type LookupFunction, type Socket } from 'node:net';

export interface ProxyOptions {
  readonly listen: Address;
  /** How long a new connection waits for a primary. */
  readonly holdMs: number;
  readonly connectionsMax: number;
  readonly logger: Logger;
  /** Default: the clock of this process. */
  readonly timers?: Timers | undefined;
}

const RETRY_MS = 100;
const CONNECT_MS_MAX = 3000;

/** One term of one primary. */
interface Route {
  readonly key: string;
  readonly address: Address;
  readonly timeline: number | undefined;
  /** Addresses are remembered for one term only, because one from an earlier term may belong to another database by now. */
  readonly lookup: LookupFunction;
  /** Why the last attempt to connect has failed. */
  failure?: string | undefined;
  /** Aborts its connections, and the attempts to open one. */
  readonly links: Set<() => void>;
}

/**
 * Passes TCP connections to the active of a group. The proxy holds new connections while there is no active, and closes the connections to
 * a former active.
 */
export class FailoverProxy {
  readonly #options: ProxyOptions;
  readonly #timers: Timers;
  readonly #server = createServer(PROXY_SOCKET);
  readonly #clients = new Set<Socket>();
  readonly #held = new Set<Socket>();
  #route: Route | undefined;
  #isAccepting = false;
  /** Whether the last active had begun its demotion. A status can show the end of its grant before the record of that demotion. */
  #wasDemoting = false;
  #retry: unknown;
  #warnedAtMs = -Infinity;

  private constructor(options: ProxyOptions) {
    this.#options = options;
    this.#timers = options.timers ?? HostClock.system;
    this.#server.maxConnections = options.connectionsMax;
    this.#server.on('connection', (client) => this.#accept(client));
    this.#server.on('drop', () =>
      this.#warn('refused a connection at the limit', { connectionsMax: options.connectionsMax }),
    );
  }

  /** @throws AgentSetupError */
  static async start(options: ProxyOptions): Promise<FailoverProxy> {
    const proxy = new FailoverProxy(options);
    await listen(proxy.#server, options.listen);
    proxy.#server.on('error', (error) => proxy.#warn('failed to accept a connection', { error: error.message }));
    return proxy;
  }

  /** Routes connections by this status. A stale status changes nothing, because the last known primary may still be serving. */
  update({ active, candidates, maintenance, replication, stale }: GroupStatus): void {
    if (stale) return;
    // In failsafe mode the same primary may return under a new grant, so its connections stay until another is announced.
    if (active === undefined && replication?.isFailsafe === true) {
      // A primary that has its standbys still commits. In maintenance mode, no active means that two primaries compete, or that none runs.
      const attached = candidates.filter((each) => each.replication?.role === 'standby').length;
      this.#isAccepting =
        maintenance === undefined &&
        !this.#wasDemoting &&
        this.#route?.timeline === replication.timeline &&
        attached >= Math.max(1, replication.synchronousCount);
      this.#release();
      return;
    }
    const key = active && `${active.id} ${active.address ?? ''} ${replication?.timeline ?? active.token}`;
    if (key !== this.#route?.key) {
      for (const abort of this.#route?.links ?? []) abort();
      const address = parseAddress(active?.address);
      const { logger } = this.#options;
      if (active === undefined) logger('info', 'holding new connections: no candidate is active', {});
      else if (address === undefined) this.#warn('the active has no address of the form HOST:PORT', { id: active.id });
      else logger('info', 'routing to the active', { id: active.id, address: formatHost(address) });
      this.#route =
        key === undefined || address === undefined
          ? undefined
          : { key, address, timeline: replication?.timeline, lookup: lastKnownLookup(), links: new Set() };
      // The first connection then finds the addresses known.
      this.#route?.lookup(this.#route.address.host, {}, () => undefined);
    }
    const own = candidates.find(({ id }) => id === active?.id);
    if (own !== undefined) this.#wasDemoting = own.replication?.role === 'starting';
    const isLeaving = own?.problem === 'it is stopping' || own?.replication?.role === 'starting';
    this.#isAccepting = !isLeaving;
    this.#release();
  }

  close(): void {
    this.#timers.clearTimeout(this.#retry);
    this.#server.close();
    for (const client of this.#clients) client.destroy();
  }

  #accept(client: Socket): void {
    const { holdMs } = this.#options;
    const limit = this.#timers.setTimeout(() => {
      const route = this.#isAccepting ? this.#route : undefined;
      if (route === undefined) this.#warn('closed a connection that found no primary', { holdMs });
      else {
        const [address, cause] = [formatHost(route.address), route.failure ?? 'no answer from it or a name server'];
        this.#warn('closed a connection that could not reach the primary', { holdMs, address, cause });
      }
      client.destroy();
    }, holdMs);
    this.#clients.add(client);
    client.on('error', () => undefined);
    client.once('linked', () => this.#timers.clearTimeout(limit));
    client.once('close', () => {
      this.#timers.clearTimeout(limit);
      this.#clients.delete(client);
      this.#held.delete(client);
    });
    this.#held.add(client);
    this.#release();
  }

  #release(): void {
    const route = this.#route;
    if (route === undefined || !this.#isAccepting) return;
    for (const client of this.#held) this.#link(client, route);
    this.#held.clear();
  }

  /** Nothing is read from the client before the database has accepted, so a failed attempt can be repeated with another primary. */
  #link(client: Socket, route: Route): void {
    const { address, links, lookup } = route;
    const database = connect({ ...PROXY_SOCKET, ...address, lookup });
    database.once('connectionAttempt', () => database.setTimeout(CONNECT_MS_MAX));
    let isLinked = false;
    const abort = (): void => {
      links.delete(abort);
      database.destroy();
      if (isLinked) client.destroy();
    };
    links.add(abort);
    client.once('close', abort);
    database.on('error', abort).once('timeout', abort);
    database.once('connect', () => {
      isLinked = true;
      client.emit('linked');
      splice(client, database.setTimeout(0));
      // A database that has closed its side reads nothing more. The client first gets what was sent.
      database.once('end', () => client.destroySoon());
    });
    database.once('close', () => {
      if (isLinked) return;
      route.failure = errorCodeOf(database.errored);
      client.off('close', abort);
      if (client.destroyed) return;
      this.#held.add(client);
      this.#retry ??= this.#timers.setTimeout(() => {
        this.#retry = undefined;
        this.#release();
      }, RETRY_MS);
    });
  }

  /** At most once a second, because clients cause these. */
  #warn(message: string, fields: Record<string, string | number>): void {
    if (this.#timers.nowMs() - this.#warnedAtMs < 1000) return;
    this.#warnedAtMs = this.#timers.nowMs();
    this.#options.logger('warn', message, fields);
  }
}
