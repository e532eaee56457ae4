import { createSocket, type RemoteInfo, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { DnsAnswers } from './dns-answers.js';
import type { DnsForwarder } from './dns-forwarder.js';
import { type DnsQuery, type DnsReply, type Rcode, readQuery, writeReply } from './dns-message.js';
import { framed, messagesOf } from './tcp-messages.js';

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
export interface DnsServerParts {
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
