import { LastKnown, type Logger, type ServerId } from '@corral/primitives';
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { ADDRCONFIG, lookup, type LookupAddress } from 'node:dns';
import { connect, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { firstByteOf } from '../../tls/first-byte.js';
import type { OnAccepted, TlsAcceptor, TlsRules } from '../../tls/tls-acceptor.js';
import type { OnRejected, TlsIdentity } from '../../tls/tls-identity.js';
import { formatHostPort, plainAddress } from '../peer-endpoint.js';
import { Repeats } from '../repeats.js';

/** TLS between members. */
export interface PeerTls {
  readonly acceptor: TlsAcceptor;
  readonly identity: TlsIdentity;
  readonly rules: TlsRules;
  /** Whether this member uses TLS when it connects to others. It is off while TLS is being introduced. */
  readonly isDialed: boolean;
  /** Whether connections without TLS are accepted as well. */
  readonly acceptsPlain: boolean;
  /** Whether the certificate of a member has to name the host at which it is reached. */
  readonly checksHosts: boolean;
}

/** The secret that members prove to know. */
export interface PeerSecret {
  readonly key: Buffer;
  /** If this is false, members without the secret are still accepted and connected to, which allows introducing it. */
  readonly isRequired: boolean;
}

export interface PeerSecurityOptions {
  /** The id of this member. */
  readonly serverId: ServerId;
  readonly port: 'quorum' | 'election';
  readonly tls?: PeerTls | undefined;
  readonly secret?: PeerSecret | undefined;
  readonly timeoutMs: number;
  readonly logger: Logger;
  /** Called for every member that fails to prove that it knows the secret. */
  readonly rejected?: OnRejected | undefined;
}

/** Where a member listens. */
export interface PeerAddress {
  readonly serverId: ServerId;
  readonly host: string;
  readonly port: number;
}

/** An attempt to connect. */
export interface Dialing {
  /** Ends it without a call. */
  cancel(): void;
}

/** Gets the connection, or why there is none. */
export type OnDialed = (result: { readonly socket: Socket } | { readonly failure: Error }) => void;

/** Connects to other members and accepts their connections, with TLS, with a shared secret, with both or with neither. */
export class PeerSecurity {
  readonly #options: PeerSecurityOptions;
  readonly #repeats = new Repeats();

  constructor(options: PeerSecurityOptions) {
    this.#options = options;
  }

  /** Secures a socket that was accepted and is paused. `done` gets the socket to use, or undefined if it was rejected. */
  accept(socket: Socket, done: OnAccepted): void {
    const { tls } = this.#options;
    const next: OnAccepted = (secured) => {
      if (secured === undefined) done(undefined);
      else this.#checkSecret(secured, done);
    };
    if (tls === undefined) next(socket);
    else if (tls.acceptsPlain) tls.acceptor.detect(socket, next);
    else tls.acceptor.secure(socket, next);
  }

  #checkSecret(socket: Socket, done: OnAccepted): void {
    const { port, secret, serverId, timeoutMs } = this.#options;
    if (secret === undefined) {
      done(socket);
      return;
    }
    const client = formatHostPort(plainAddress(socket.remoteAddress), socket.remotePort ?? 0);
    socket.on('error', () => undefined);
    firstByteOf(socket, timeoutMs, (byte) => {
      if (byte === undefined || (byte !== SECRET_PREAMBLE && !secret.isRequired)) {
        done(byte === undefined ? undefined : socket);
        return;
      }
      const timer = setTimeout(() => socket.destroy(), timeoutMs);
      proveByAccepting(socket, { key: secret.key, port, acceptingId: serverId }, (refusal) => {
        clearTimeout(timer);
        if (refusal !== undefined) {
          this.#warn('rejected member', client, refusal);
          this.#options.rejected?.(plainAddress(socket.remoteAddress), refusal);
          socket.destroy();
        }
        done(refusal === undefined ? socket : undefined);
      });
    });
  }

  /** Connects to a member. The socket that `done` gets is paused. */
  dial(member: PeerAddress, done: OnDialed): Dialing {
    const { secret } = this.#options;
    let socket = this.#open(member, secret !== undefined, (result) => {
      if ('socket' in result || secret?.isRequired !== false || !(result.failure instanceof UnprovedError)) {
        done(result);
        return;
      }
      this.#warn(
        'connected to member without the ensemble secret',
        formatHostPort(member.host, member.port),
        result.failure.message,
      );
      socket = this.#open(member, false, done);
    });
    return {
      cancel: () => {
        socket.removeAllListeners('close').destroy();
      },
    };
  }

  #open({ host, port, serverId }: PeerAddress, isProved: boolean, done: OnDialed): Socket {
    const { secret, timeoutMs, tls } = this.#options;
    const isSecure = tls?.isDialed === true;
    const socket = isSecure
      ? this.#openTls(tls, host, port)
      : connect({ host, port, lookup: lookUpPeer, noDelay: true, keepAlive: true });
    let failure = new Error('the connection was closed');
    const closed = (): void => {
      done({ failure });
    };
    socket.setTimeout(timeoutMs, () => socket.destroy(new Error('no answer')));
    socket.on('error', (error) => {
      if (!(failure instanceof UnprovedError)) failure = error;
    });
    socket.once('close', closed);
    const finish = (): void => {
      socket.off('close', closed);
      socket.setTimeout(0).removeAllListeners('timeout');
      done({ socket });
    };
    socket.once(isSecure ? 'secureConnect' : 'connect', () => {
      if (secret === undefined || !isProved) {
        finish();
        return;
      }
      // A member that does not know the handshake closes the connection.
      failure = new UnprovedError('it does not answer the handshake of ensemble.secretFile');
      proveByConnecting(socket, { key: secret.key, port: this.#options.port, acceptingId: serverId }, (refusal) => {
        if (refusal === undefined) {
          finish();
          return;
        }
        failure = new UnprovedError(refusal);
        socket.destroy();
      });
    });
    return socket;
  }

  #openTls({ identity, rules, checksHosts }: PeerTls, host: string, port: number): Socket {
    const { ciphers, ...versions } = rules;
    const socket = connectTls({
      ...identity.credentials,
      ...versions,
      ...(ciphers === undefined ? {} : { ciphers }),
      ...(checksHosts ? {} : { checkServerIdentity: () => undefined }),
      host,
      port,
      lookup: lookUpPeer,
    });
    socket.once('secureConnect', () => identity.follow(socket, this.#options.rejected));
    return socket.setNoDelay(true).setKeepAlive(true);
  }

  #warn(what: string, member: string, reason: string): void {
    const { port, logger } = this.#options;
    const times = this.#repeats.worthTelling(`${what} ${member.replace(/:\d+$/, '')} ${reason}`);
    if (times === undefined) return;
    logger('warn', what, { member, port, reason, ...(times > 1 ? { times } : {}) });
  }
}

/** The other member does not know the secret. */
class UnprovedError extends Error {
  override readonly name = 'UnprovedError';
}

/** The election and the quorum port share the addresses, so a follower knows those of the leader that it has just elected. */
const peerAddresses = new LastKnown<LookupAddress>({
  lookUp: (name, done) => lookup(name, { all: true, hints: ADDRCONFIG }, done),
  after: (ms, run) => setTimeout(run, ms).unref(),
});

const lookUpPeer: LookupFunction = (name, { all }, done) =>
  peerAddresses.addressesOf(name, (error, found) =>
    all === true ? done(error, found) : done(error, found[0]?.address ?? '', found[0]?.family),
  );

// Members prove to each other that they know the secret of the ensemble, without sending it. The member that connects sends a preamble with a nonce;
// the other one answers with its own nonce and a proof over both; then the first one sends its proof.

const NONCE_BYTES = 32;
const PROOF_BYTES = 32;

/** The first byte of a connection with this handshake. ZooKeeper's protocols begin with 0x00 or 0xff, and TLS with 0x16. */
const SECRET_PREAMBLE = 0xc3;

/**
 * Members that do not know the handshake read an unknown version on the election port, and on the quorum port a packet of unknown type and impossible
 * length. They close the connection at once.
 */
const PREAMBLE = Buffer.from('c3636f7272616c01000000007fffffff', 'hex');

/** The key from the secret, and what else is part of the proof. */
interface SharedSecret {
  readonly key: Buffer;
  /** The member that accepts the connection. A process at its address cannot pass the handshake on to another member. */
  readonly acceptingId: ServerId;
  readonly port: 'quorum' | 'election';
}

/** Why the other end was refused; undefined if it knows the secret. */
type OnProved = (refusal: string | undefined) => void;

/** The part of the member that connects. The socket stays paused. */
function proveByConnecting(socket: Socket, secret: SharedSecret, done: OnProved): void {
  const nonce = randomBytes(NONCE_BYTES);
  socket.write(Buffer.concat([PREAMBLE, nonce]));
  readExactly(socket, NONCE_BYTES + PROOF_BYTES, (answer) => {
    if (answer === undefined) {
      done('it has closed the connection');
      return;
    }
    const nonces = Buffer.concat([nonce, answer.subarray(0, NONCE_BYTES)]);
    if (!timingSafeEqual(answer.subarray(NONCE_BYTES), proofOf('accepting', nonces, secret))) {
      done('it has another ensemble secret or server id');
      return;
    }
    socket.write(proofOf('connecting', nonces, secret));
    done(undefined);
  });
}

/** The part of the member that accepted the connection. The socket stays paused, with the bytes behind the handshake. */
function proveByAccepting(socket: Socket, secret: SharedSecret, done: OnProved): void {
  readExactly(socket, PREAMBLE.length + NONCE_BYTES, (opening) => {
    if (opening?.subarray(0, PREAMBLE.length).equals(PREAMBLE) !== true) {
      done('it does not prove that it knows the ensemble secret');
      return;
    }
    const ownNonce = randomBytes(NONCE_BYTES);
    const nonces = Buffer.concat([opening.subarray(PREAMBLE.length), ownNonce]);
    socket.write(Buffer.concat([ownNonce, proofOf('accepting', nonces, secret)]));
    readExactly(socket, PROOF_BYTES, (proof) => {
      const isProved = proof !== undefined && timingSafeEqual(proof, proofOf('connecting', nonces, secret));
      done(isProved ? undefined : 'it has another ensemble secret or server id');
    });
  });
}

/** The role is in the proof, so that an end cannot be sent its own proof back. */
function proofOf(role: 'connecting' | 'accepting', nonces: Buffer, { acceptingId, key, port }: SharedSecret): Buffer {
  return createHmac('sha256', key)
    .update(`corral ${role} ${port} of ${String(acceptingId)}\0`)
    .update(nonces)
    .digest();
}

/** Passes on that many bytes of a paused socket and leaves the rest in it. Undefined: the connection ended before. */
function readExactly(socket: Socket, lengthBytes: number, take: (bytes: Buffer | undefined) => void): void {
  const finish = (bytes: Buffer | undefined): void => {
    socket.off('readable', tryRead).off('close', closed);
    take(bytes);
  };
  const tryRead = (): void => {
    const bytes = socket.read(lengthBytes) as Buffer | null;
    if (bytes !== null) finish(bytes.length === lengthBytes ? bytes : undefined);
    else if (socket.readableEnded) finish(undefined);
  };
  const closed = (): void => {
    finish(undefined);
  };
  socket.on('readable', tryRead).once('close', closed);
}
