import { formatHost } from '@corral/primitives';
import { connect } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { TlsError, type TlsFault } from '../errors/tls-error.js';
import { SocketChannel } from './socket-channel.js';
import type { Channel, ChannelListener, HostAddress } from './transport.js';

/** A connection over TLS. Closes with a `TlsError` if client and server cannot agree on TLS. */
export class TlsChannel implements Channel {
  readonly #channel: SocketChannel;
  /** Cancels the check of a server that disconnected during the handshake. */
  #stopDetection: () => void = () => undefined;

  constructor(socket: TLSSocket, address: HostAddress, listener: ChannelListener) {
    const server = formatHost(address);
    let isReached = false;
    let isSecure = false;
    socket.once('connect', () => (isReached = true));
    socket.once('secureConnect', () => (isSecure = true));
    socket.on('data', (chunk: Buffer) => {
      listener.onBytes(chunk);
    });
    this.#channel = new SocketChannel(socket, 'secureConnect', {
      onOpened: () => {
        listener.onOpened();
      },
      onBytes: (chunk) => {
        listener.onBytes(chunk);
      },
      onDrained: () => {
        listener.onDrained();
      },
      onClosed: (error) => {
        const fault = error && tlsErrorOf(server, error);
        if (fault !== undefined || isSecure || !isReached) {
          listener.onClosed(fault ?? error);
          return;
        }
        this.#stopDetection = detectPlainServer(address, (isPlain) => {
          const detail = 'it disconnected during the handshake, and answers without TLS';
          listener.onClosed(isPlain ? new TlsError(server, 'plain-server', detail, { cause: error }) : error);
        });
      },
    });
  }

  write(bytes: Buffer): boolean {
    return this.#channel.write(bytes);
  }

  end(): void {
    this.#channel.end();
  }

  destroy(): void {
    this.#stopDetection();
    this.#channel.destroy();
  }
}

const WORD = 'srvr';
const TIMEOUT_MS = 1000;

/**
 * Finds out whether a server that disconnected during the TLS handshake serves without TLS: then it answers a four-letter word. (The first bytes of
 * TLS look like a request of a gigabyte to it.) The returned function cancels, without a call.
 */
function detectPlainServer({ host, port }: HostAddress, told: (isPlain: boolean) => void): () => void {
  const socket = connect({ host, port, timeout: TIMEOUT_MS, autoSelectFamily: true });
  let isPlain = false;
  socket.once('connect', () => socket.write(WORD));
  socket.once('data', (answer) => {
    isPlain = /^[A-Za-z]/.test(answer.toString('latin1'));
    socket.destroy();
  });
  socket.once('timeout', () => socket.destroy());
  socket.on('error', () => undefined);
  socket.once('close', () => {
    told(isPlain);
  });
  return () => {
    socket.removeAllListeners('close');
    socket.destroy();
  };
}

/** Error codes of OpenSSL and Node for certificates without a trusted CA. */
const UNTRUSTED = new Set([
  'CERT_CHAIN_TOO_LONG',
  'CERT_REJECTED',
  'CERT_REVOKED',
  'CERT_SIGNATURE_FAILURE',
  'CERT_UNTRUSTED',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'INVALID_CA',
  'PATH_LENGTH_EXCEEDED',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);

const EXPIRED = new Set(['CERT_HAS_EXPIRED', 'CERT_NOT_YET_VALID']);

/** Errors of reading plain bytes as TLS. */
const NOT_TLS = new Set(['ERR_SSL_WRONG_VERSION_NUMBER', 'ERR_SSL_PACKET_LENGTH_TOO_LONG', 'ERR_SSL_HTTP_REQUEST']);

/** Alerts of a server that rejects the client's certificate, or requires one. */
const CLIENT_CERTIFICATE =
  /_ALERT_(BAD_CERTIFICATE|CERTIFICATE_\w+|NO_CERTIFICATE|UNKNOWN_CA|UNSUPPORTED_CERTIFICATE)$/;

/** Explains an error of `node:tls`; `undefined` for an error of the network. */
function tlsErrorOf(server: string, error: Error): TlsError | undefined {
  const { code = '' } = error as NodeJS.ErrnoException;
  const fault = tlsFaultOf(code);
  return fault && new TlsError(server, fault, detailOf(error) ?? code, { cause: error });
}

/** The names in a certificate that is for another host. */
function detailOf(error: Error): string | undefined {
  const { cert } = error as { readonly cert?: { readonly subjectaltname?: string } };
  return cert && `it names ${cert.subjectaltname ?? 'none'}`;
}

function tlsFaultOf(code: string): TlsFault | undefined {
  if (UNTRUSTED.has(code)) return 'untrusted';
  if (EXPIRED.has(code)) return 'expired';
  if (NOT_TLS.has(code)) return 'plain-server';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return 'wrong-name';
  if (CLIENT_CERTIFICATE.test(code)) return 'client-certificate';
  return code.startsWith('ERR_SSL_') || code.startsWith('ERR_TLS_') || code === 'EPROTO' ? 'handshake' : undefined;
}
