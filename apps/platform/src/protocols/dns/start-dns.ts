import { Failover } from '@corral/failover';
import { formatHost, isLoopback } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { RateLimiter } from '@corral/serving';
import type { INestApplication } from '@nestjs/common';
import { createSocket, type RemoteInfo, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { Logger } from 'pino';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { AwaitedServices } from '../../features/registry/awaited-services.js';
import { PlatformCallers } from '../../features/registry/callers/platform-callers.js';
import { RegistryFeeds } from '../../features/registry/registry-feeds.js';
import { DnsAnswers } from './dns-answers.js';
import { DnsForwarder, type Resolver } from './dns-forwarder.js';
import { type DnsQuery, type DnsReply, type Rcode, readQuery, writeReply } from './dns-message.js';
import { FollowedGroups } from './followed-groups.js';
import { HostAddresses } from './host-addresses.js';
import { framed, messagesOf } from './tcp-messages.js';

const PORT_DEFAULT = 8600;
const RESOLVER_PORT_DEFAULT = 53;

/** Gives the server its queries, and resolves with the port. */
export type ListenDns = (server: DnsServer, address: string, port: number) => Promise<number>;

/** DNS that runs. */
export interface RunningDns {
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Starts DNS beside an application of the platform. `undefined`: it is off, or its port was not chosen and is taken.
 * @throws DnsBindError
 */
export async function startDns(
  application: INestApplication,
  config: PlatformConfig,
  log: Logger,
  listen: ListenDns,
): Promise<RunningDns | undefined> {
  const ensemble = application.get(Ensemble);
  const metrics = application.get(PlatformMetrics);
  const registry = application.get(Registry);
  const groups = new FollowedGroups(application.get(Failover), ensemble);
  const resolvers = config.dnsResolvers.map(resolverOf);
  const hosts = new HostAddresses(resolvers, config.dnsTtlSeconds, ensemble.clock);
  const consulDatacenter = config.consulEnabled ? config.consulDatacenter : undefined;
  const answers = new DnsAnswers(
    {
      registry,
      services: application.get(RegistryFeeds),
      awaited: application.get(AwaitedServices),
      callers: application.get(PlatformCallers),
      groups,
      hosts,
      ensemble,
      log,
    },
    { domain: config.dnsDomain, ttlS: config.dnsTtlSeconds, address: config.dnsAddress, consulDatacenter },
  );
  const limiter = new RateLimiter(config.dnsQueriesPerSecondMax);
  const server = new DnsServer({
    answers,
    forwarder: new DnsForwarder(resolvers),
    isAllowed: (address) => limiter.take(address, ensemble.clock.nowMs()) === 0,
    onAnswer: (transport, rcode) => metrics.dnsQuery(transport, rcode),
  });
  const { dnsAddress, dnsPort = PORT_DEFAULT } = config;
  const place = formatHost({ host: dnsAddress, port: dnsPort });
  try {
    const port = await listen(server, dnsAddress, dnsPort);
    log.info(`DNS at ${place.replace(/\d+$/, `${port}`)} for names below ${config.dnsDomain}`);
    if (!isLoopback(dnsAddress))
      log.warn({ address: dnsAddress }, 'DNS has no authentication: every host that reaches it can look up instances');
    return { port, close: () => server.close().finally(() => answers.close()) };
  } catch (cause) {
    answers.close();
    if (config.dnsPort !== undefined || config.dnsEnabled === true) throw new DnsBindError(place, { cause });
    log.warn(
      { address: place, err: (cause as Error).message },
      'DNS is off: its port is taken; platform.dns.port chooses another',
    );
    return undefined;
  }
}

/** The port of DNS cannot be had. */
export class DnsBindError extends Error {
  override readonly name = 'DnsBindError';

  constructor(place: string, options: { readonly cause: unknown }) {
    super(`failed to listen for DNS at ${place}: ${(options.cause as Error).message}`, options);
  }
}

/** `10.0.0.2`, `10.0.0.2:5353`, `[fd00::2]:53` */
function resolverOf(text: string): Resolver {
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(text) ?? [];
  return { host: bracketed ?? plain ?? text, port: port === undefined ? RESOLVER_PORT_DEFAULT : Number(port) };
}

type Transport = 'udp' | 'tcp';

const TCP_CONNECTIONS_MAX = 1_000;
/** Of one address: it cannot take the place of all others. */
const TCP_CONNECTIONS_PER_ADDRESS_MAX = 100;
const TCP_IDLE_MS_MAX = 10_000;
/** UDP and TCP have the same port. With `port` 0 the one that UDP got may be taken for TCP; then the next one is tried. */
const PORT_TRIES_MAX = 10;

/** A caller that gets no refusal waits for the rest of the zone. */
const ZONE_TRANSFERS: readonly string[] = ['AXFR', 'IXFR'];

/** What a server of DNS needs. */
interface DnsServerParts {
  readonly answers: DnsAnswers;
  readonly forwarder: DnsForwarder;
  /** Counts a query against the rate of its address. */
  readonly isAllowed: (address: string) => boolean;
  /** Told how each query ended. */
  readonly onAnswer: (transport: Transport, rcode: Rcode | 'forwarded') => void;
}

/** Answers DNS over UDP and TCP. Every query that can be read is answered. */
export class DnsServer {
  readonly #parts: DnsServerParts;
  readonly #connections = new Set<Socket>();
  #udp: UdpSocket | undefined;
  #tcp: Server | undefined;

  constructor(parts: DnsServerParts) {
    this.#parts = parts;
  }

  /** Resolves with the port. @throws Error with the code of the system, such as EADDRINUSE */
  async listen(host: string, port: number): Promise<number> {
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.#listenOnce(host, port);
      } catch (error) {
        await this.close();
        if (port !== 0 || tries === PORT_TRIES_MAX) throw error;
      }
    }
  }

  async #listenOnce(host: string, port: number): Promise<number> {
    const udp = createSocket({ type: host.includes(':') ? 'udp6' : 'udp4' });
    this.#udp = udp;
    udp.bind({ port, address: host, exclusive: true });
    await once(udp, 'listening');
    udp.on('message', (message, from) => void this.#onDatagram(message, from)).on('error', () => undefined);
    const { port: got } = udp.address();
    const tcp = createServer((socket) => void this.#onConnection(socket));
    this.#tcp = tcp;
    tcp.maxConnections = TCP_CONNECTIONS_MAX;
    tcp.listen({ port: got, host, exclusive: true });
    await once(tcp, 'listening');
    return (tcp.address() as AddressInfo).port;
  }

  async close(): Promise<void> {
    const [udp, tcp] = [this.#udp, this.#tcp];
    this.#udp = this.#tcp = undefined;
    for (const socket of this.#connections) socket.destroy();
    await Promise.all([
      udp && new Promise<void>((resolve) => udp.close(() => resolve())),
      tcp?.listening === true && new Promise((resolve) => tcp.close(resolve)),
    ]);
  }

  async #onDatagram(message: Buffer, { address, port }: RemoteInfo): Promise<void> {
    try {
      const answer = await this.answer(message, address, 'udp');
      if (answer !== undefined) this.#udp?.send(answer, port, address, () => undefined);
    } catch {
      // The caller cannot be reached, for example at port 0. One that can asks again.
    }
  }

  async #onConnection(socket: Socket): Promise<void> {
    const address = socket.remoteAddress ?? '';
    const fromAddress = [...this.#connections].filter(({ remoteAddress }) => remoteAddress === address);
    if (fromAddress.length >= TCP_CONNECTIONS_PER_ADDRESS_MAX) return void socket.destroy();
    const closed = new AbortController();
    this.#connections.add(socket);
    socket.once('close', () => {
      this.#connections.delete(socket);
      closed.abort();
    });
    socket.setTimeout(TCP_IDLE_MS_MAX, () => socket.destroy());
    try {
      for await (const message of messagesOf(socket)) {
        const answer = await this.answer(message, address, 'tcp');
        if (answer === undefined) break;
        if (!socket.write(framed(answer))) await once(socket, 'drain', { signal: closed.signal });
      }
    } catch {
      // The connection broke, or the caller reads no answers.
    } finally {
      socket.end();
    }
  }

  /** `undefined`: the message is not a query. */
  async answer(message: Buffer, address: string, transport: Transport): Promise<Buffer | undefined> {
    const { answers, forwarder, isAllowed, onAnswer } = this.#parts;
    const query = readQuery(message);
    if (query === undefined || Buffer.isBuffer(query)) return query;
    const reply = ({ rcode, ...records }: DnsReply): Buffer => {
      const answer = writeReply(query, { rcode, ...records }, transport);
      onAnswer(transport, rcode);
      return answer;
    };
    if (!isAllowed(address)) return reply({ rcode: 'refused' });
    if (answers.covers(query.question.name)) {
      const own = await this.#own(query);
      try {
        return reply(own);
      } catch {
        // Another program registered an instance that no record can hold.
        return reply({ rcode: 'server failure' });
      }
    }
    if (!forwarder.isEnabled || !query.isRecursive) return reply({ rcode: 'refused' });
    const forwarded = await forwarder.ask(message, transport);
    if (forwarded === undefined) return reply({ rcode: 'server failure' });
    onAnswer(transport, 'forwarded');
    return forwarded;
  }

  #own({ question }: DnsQuery): Promise<DnsReply> {
    const { class: questionClass = 'IN', type } = question;
    const isOfInternet = questionClass === 'IN' || questionClass === 'ANY';
    if (!isOfInternet || ZONE_TRANSFERS.includes(type)) return Promise.resolve({ rcode: 'refused' });
    return this.#parts.answers.answer(question);
  }
}
