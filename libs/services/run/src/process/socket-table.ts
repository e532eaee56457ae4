/** These pure functions parse `/proc/net/tcp` and `/proc/net/tcp6`. */
import { endianness } from 'node:os';

export interface SocketEntry {
  /** The local address and port. An IPv4 address in IPv6 form is given as IPv4. */
  readonly address: string;
  readonly port: number;
  /** The remote address and port. */
  readonly peer: string;
  readonly peerPort: number;
  /**
   * The peer of an `open` socket may still be waiting for an answer. The peer of a `half-closed` one has either gone, or only finished its
   * request.
   */
  readonly state: 'half-closed' | 'listening' | 'open';
  readonly inode: string;
}

/**
 * These are the kernel's states ESTABLISHED, SYN_RECV, FIN_WAIT1, CLOSE_WAIT, LAST_ACK and LISTEN. FIN_WAIT1 and LAST_ACK count as open,
 * because the peer has not received everything yet.
 */
const STATES: Readonly<Record<string, SocketEntry['state']>> = {
  '01': 'open',
  '03': 'open',
  '04': 'open',
  '08': 'half-closed',
  '09': 'open',
  '0A': 'listening',
};
const ANY_ADDRESS: ReadonlySet<string> = new Set(['0.0.0.0', '::']);
const LINE = /^ *\d+: ([\dA-F]+):([\dA-F]{4}) ([\dA-F]+):([\dA-F]{4}) ([\dA-F]{2})(?: +\S+){5} +(\d+)/gm;

/** Leaves out closed sockets, of which a busy machine has tens of thousands. */
export function parseSocketTable(text: string): SocketEntry[] {
  const entries: SocketEntry[] = [];
  for (const [, address, port, peer, peerPort, code, inode] of text.matchAll(LINE)) {
    const state = STATES[code!];
    if (state === undefined) continue;
    entries.push({
      address: addressOf(address!),
      port: Number.parseInt(port!, 16),
      peer: addressOf(peer!),
      peerPort: Number.parseInt(peerPort!, 16),
      state,
      inode: inode!,
    });
  }
  return entries;
}

/** The kernel keeps a closed connection for this long, and prints the rest of that time in hundredths of a second. */
const TIME_WAIT_MS = 60_000;
const CLOSED = /^ *\d+: [\dA-F]+:([\dA-F]{4}) \S+ 06 \S+ 03:([\dA-F]+)/gm;

/**
 * Returns how long ago the program last closed a connection at one of these ports, or `undefined` if it has not lately. A connection that
 * the caller has closed first leaves no trace here; see `open-connections.ts`.
 */
export function sinceClosedMs(text: string, ports: readonly number[]): number | undefined {
  let leftMs = 0;
  for (const [, port, timer] of text.matchAll(CLOSED))
    if (ports.includes(Number.parseInt(port!, 16))) leftMs = Math.max(leftMs, Number.parseInt(timer!, 16) * 10);
  return leftMs === 0 ? undefined : TIME_WAIT_MS - leftMs;
}

/**
 * Names each connection, open or closed, that a listener at one of these ports has accepted. Both ends of a local connection give the same
 * name, because either may be the one that is left.
 */
export function acceptedAt(text: string, ports: ReadonlySet<number>): Set<string> {
  const names = new Set<string>();
  for (const [, address, port, peer, peerPort, code] of text.matchAll(LINE)) {
    if (STATES[code!] === 'listening') continue;
    if (ports.has(Number.parseInt(port!, 16))) names.add(`${port} ${peerPort}`);
    else if (ports.has(Number.parseInt(peerPort!, 16)) && (peer === address || addressOf(peer!).startsWith('127.')))
      names.add(`${peerPort} ${port}`);
  }
  return names;
}

/** The open sockets that one of these listeners has accepted, or is about to. */
export function connectionsOf(listeners: readonly SocketEntry[], sockets: readonly SocketEntry[]): SocketEntry[] {
  const isAcceptedBy = (socket: SocketEntry, { address, port }: SocketEntry): boolean =>
    socket.port === port && (socket.address === address || ANY_ADDRESS.has(address));
  return sockets.filter(
    (socket) => socket.state !== 'listening' && listeners.some((each) => isAcceptedBy(socket, each)),
  );
}

/** The kernel prints an address as words of 32 bits in the byte order of the machine. */
function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  const digits = bytes.toString('hex');
  if (bytes.length === 4 || digits.startsWith('00000000000000000000ffff')) return bytes.subarray(-4).join('.');
  return new URL(`http://[${digits.match(/.{4}/g)!.join(':')}]`).hostname.slice(1, -1);
}
