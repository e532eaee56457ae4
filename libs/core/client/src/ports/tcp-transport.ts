import { LastKnown } from '@corral/primitives';
import dns, { type LookupAddress } from 'node:dns';
import { connect as connectTcp, type LookupFunction } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';
import { SocketChannel } from './socket-channel.js';
import { TlsChannel } from './tls-channel.js';
import type { Channel, ChannelListener, HostAddress, Transport } from './transport.js';

const lastKnownAddresses = (): LastKnown<LookupAddress> =>
  new LastKnown({
    lookUp: (name, done) => dns.lookup(name, { all: true, hints: dns.ADDRCONFIG }, done),
    after: (ms, run) => setTimeout(run, ms).unref(),
  });

/** Returns a `lookup` for sockets, with a memory of its own. It answers with the last known addresses while the name servers are slow. */
export function lastKnownLookup(): LookupFunction {
  const known = lastKnownAddresses();
  return (name, { all }, done) =>
    known.addressesOf(name, (error, found) =>
      all === true ? done(error, found) : done(error, found[0]?.address ?? '', found[0]?.family),
    );
}

/** All clients of a process share the addresses, so only the first waits for a slow name server. */
const serverAddresses = lastKnownAddresses();

/** Resolves when the first lookups of servers that are under way have ended. */
export async function firstLookupsEnded(): Promise<void> {
  await Promise.all(
    serverAddresses.unresolved.map((name) => new Promise((resolve) => serverAddresses.addressesOf(name, resolve))),
  );
}

/** Connects over TCP, or over TLS if there are options for it. */
export class TcpTransport implements Transport {
  readonly #tls: ConnectionOptions | (() => ConnectionOptions) | undefined;
  readonly #lookup: LookupFunction;

  /** `random` spreads clients over the addresses that one name may have. */
  constructor(tls: ConnectionOptions | (() => ConnectionOptions) | undefined, random: () => number) {
    this.#tls = tls;
    this.#lookup = shufflingLookup(random);
  }

  connect(address: HostAddress, listener: ChannelListener): Channel {
    const target = { host: address.host, port: address.port, lookup: this.#lookup };
    if (this.#tls === undefined) {
      const onread = readIntoShared((chunk) => {
        listener.onBytes(chunk);
      });
      const socket = connectTcp({ ...target, autoSelectFamily: true, noDelay: true, onread });
      return new SocketChannel(socket, 'connect', listener);
    }
    const tls = typeof this.#tls === 'function' ? this.#tls() : this.#tls;
    const socket = connectTls({ servername: serverNameOf(address.host), ...tls, ...target });
    socket.setNoDelay(true);
    return new TlsChannel(socket, address, listener);
  }
}

/** SNI allows DNS names only. */
function serverNameOf(host: string): string {
  return /^[\d.]+$|:/.test(host) ? '' : host;
}

/** Node's `lookup`, with the addresses shuffled. */
function shufflingLookup(random: () => number): LookupFunction {
  return (hostname, options, callback) => {
    serverAddresses.addressesOf(hostname, (error, addresses) => {
      if (error !== null) {
        callback(error, '');
        return;
      }
      const shuffled = shuffle(addresses, random);
      if (options.all === true) callback(null, shuffled);
      else callback(null, shuffled[0]?.address ?? '', shuffled[0]?.family);
    });
  };
}

function shuffle(addresses: readonly LookupAddress[], random: () => number): LookupAddress[] {
  return addresses
    .map((address) => ({ address, rank: random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ address }) => address);
}

/** Read from one connection before the next has its turn. */
const READ_BUFFER_BYTES = 64 * 1024;

/** Allocated with the first connection. */
let readBuffer: Buffer | undefined;

/** The option `onread` of a socket. */
interface SharedReading {
  readonly buffer: Buffer;
  readonly callback: (lengthBytes: number) => boolean;
}

/**
 * Lets all sockets of the process read into one buffer, and passes on a copy. Otherwise Node allocates 64 KiB for every read, and garbage
 * collection dominates when many clients get an event at once.
 */
function readIntoShared(onBytes: (chunk: Buffer) => void): SharedReading {
  readBuffer ??= Buffer.allocUnsafeSlow(READ_BUFFER_BYTES);
  const buffer = readBuffer;
  return {
    buffer,
    callback: (lengthBytes) => {
      // A copy, because users may keep parts of it.
      const chunk = Buffer.allocUnsafe(lengthBytes);
      buffer.copy(chunk, 0, 0, lengthBytes);
      onBytes(chunk);
      return true;
    },
  };
}
