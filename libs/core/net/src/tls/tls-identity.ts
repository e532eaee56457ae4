import { describeError, Listeners, type Logger } from '@corral/primitives';
import { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import type { TLSSocket } from 'node:tls';
import { formatHostPort, plainAddress } from '../peers/peer-endpoint.js';
import { distinguishedName, issueOf, subjectOf } from './certificate-subject.js';
import { elementsOf } from './der.js';
import { type LoadedTlsFiles, loadTlsFiles, namesOf, type TlsCredentials, type TlsFiles } from './load-tls-files.js';

const CHECK_INTERVAL_MS = 5_000;
const DAY_MS = 86_400_000;
/** A warning is logged once a day, from this long before a certificate expires. */
const EXPIRY_WARNING_MS = 30 * DAY_MS;

export interface TlsIdentityOptions {
  /** The name of the port in log lines and metrics, such as `client port`. */
  readonly name: string;
  readonly logger: Logger;
  readonly checkIntervalMs?: number;
}

/** Called with the IP address of a rejected peer, the reason, and the subject of its certificate if that had been accepted before. */
export type OnRejected = (address: string, reason: string, subject?: string) => void;

/**
 * The key, certificates and trusted CAs of a port. They are loaded again when their files change. While the new files are unusable, the old
 * ones stay in effect.
 */
export class TlsIdentity {
  readonly name: string;
  readonly #files: TlsFiles;
  readonly #logger: Logger;
  readonly #listeners = new Listeners<[TlsCredentials]>();
  /** Open connections whose other side has shown a certificate. */
  readonly #followed = new Map<
    TLSSocket,
    { readonly certificate: X509Certificate; readonly rejected?: OnRejected | undefined }
  >();
  readonly #timer: NodeJS.Timeout;
  #loaded: LoadedTlsFiles;
  /** The state of the files at the last attempt to load them, whether or not it succeeded. */
  #stamp: string;
  #warnedAtMs = -Infinity;

  /** @throws TlsFilesError if the files cannot be used. */
  constructor(files: TlsFiles, { name, logger, checkIntervalMs = CHECK_INTERVAL_MS }: TlsIdentityOptions) {
    this.name = name;
    this.#files = files;
    this.#logger = logger;
    this.#stamp = stampOf(files);
    this.#loaded = loadTlsFiles(files);
    this.#warnOfExpiry();
    this.#timer = setInterval(() => {
      this.check();
    }, checkIntervalMs).unref();
  }

  /** The options for `tls.createServer`, `https.createServer` and `tls.connect`. */
  get credentials(): TlsCredentials {
    return this.#loaded.credentials;
  }

  /** When the first certificate of the port's own chain expires, in milliseconds since 1970. */
  get expiresAtMs(): number {
    return this.#loaded.expiresAtMs;
  }

  /** Calls `listener` with the new credentials after each reload. Pass them to `server.setSecureContext`. */
  onReload(listener: (credentials: TlsCredentials) => void): void {
    this.#listeners.add(listener);
  }

  /**
   * Closes the connection, and calls `rejected`, as soon as changed files no longer accept the peer's certificate, because its CA is gone
   * or has revoked it. `certificate` must be the result of the first call of `getPeerX509Certificate`, because later calls leave out the
   * chain.
   */
  follow(socket: TLSSocket, rejected?: OnRejected, certificate = socket.getPeerX509Certificate()): void {
    if (!socket.authorized || certificate === undefined) return;
    this.#followed.set(socket, { certificate, rejected });
    socket.once('close', () => this.#followed.delete(socket));
  }

  #closeRejected(credentials: TlsCredentials, before: TlsCredentials): void {
    const [trust, earlier] = [credentials, before].map((each) => new CertificateTrust(each)) as [
      CertificateTrust,
      CertificateTrust,
    ];
    for (const [socket, { certificate, rejected }] of this.#followed) {
      const reason = trust.refusalOf(certificate);
      // A client that resumes a TLS session does not send its chain again. So a refusal that the earlier files would have given too does
      // not count, because the full chain was accepted under them.
      if (reason === undefined || reason === earlier.refusalOf(certificate)) continue;
      const address = plainAddress(socket.remoteAddress);
      const client = formatHostPort(address, socket.remotePort ?? 0);
      const subject = subjectOf(certificate.raw);
      this.#logger('warn', 'closed TLS connection', { port: this.name, client, certificate: subject, reason });
      rejected?.(address, reason, subject);
      socket.destroy();
    }
  }

  /** Loads the files if they have changed since the last time. A timer calls it. */
  check(): void {
    const stamp = stampOf(this.#files);
    if (stamp !== this.#stamp) {
      this.#stamp = stamp;
      this.#reload();
    }
    this.#warnOfExpiry();
  }

  #reload(): void {
    const port = this.name;
    const before = this.#loaded.credentials;
    try {
      this.#loaded = loadTlsFiles(this.#files);
    } catch (error) {
      this.#logger('warn', 'failed to load changed certificates, keeping the old ones', {
        port,
        cause: describeError(error),
      });
      return;
    }
    this.#warnedAtMs = -Infinity;
    const { credentials, expiresAtMs } = this.#loaded;
    this.#logger('info', 'loaded changed certificates', { port, expires: new Date(expiresAtMs).toISOString() });
    this.#listeners.emit(credentials);
    // Checking thousands of certificates takes a while, and most reloads are for a new certificate of the server.
    if (trustOf(credentials) !== trustOf(before)) this.#closeRejected(credentials, before);
  }

  #warnOfExpiry(): void {
    const nowMs = Date.now();
    const leftMs = this.expiresAtMs - nowMs;
    if (leftMs > EXPIRY_WARNING_MS || nowMs - this.#warnedAtMs < DAY_MS) return;
    this.#warnedAtMs = nowMs;
    this.#logger(leftMs > 0 ? 'warn' : 'error', leftMs > 0 ? 'certificate expires soon' : 'certificate has expired', {
      port: this.name,
      file: this.#files.certFile,
      expires: new Date(this.expiresAtMs).toISOString(),
      days: Math.floor(leftMs / DAY_MS),
    });
  }

  /** Stops watching the files. */
  close(): void {
    clearInterval(this.#timer);
    this.#listeners.clear();
  }
}

const trustOf = ({ ca, crl }: TlsCredentials): string => JSON.stringify([ca, crl]);

/**
 * Returns a text that changes whenever one of the files does. A mounted secret is replaced by a link to other files, which `stat` follows.
 */
function stampOf(files: TlsFiles): string {
  return namesOf(files)
    .map((file) => statSync(file, { throwIfNoEntry: false }))
    .map((found) => (found === undefined ? 'missing' : `${found.ino} ${found.size} ${found.mtimeMs}`))
    .join();
}

const Tag = { integer: 0x02, sequence: 0x30 } as const;

/** Tells of certificates that were accepted once if the present CAs and revocation lists still accept them. */
class CertificateTrust {
  /** Undefined: Node's own list of CAs holds. */
  readonly #authorities: readonly X509Certificate[] | undefined;
  /** Serial numbers by the name of their CA. */
  readonly #revoked: ReadonlyMap<string, ReadonlySet<string>>;

  constructor({ ca, crl = [] }: Pick<TlsCredentials, 'ca' | 'crl'>) {
    this.#authorities = ca?.map((pem) => new X509Certificate(pem));
    this.#revoked = new Map(crl.map(readList));
  }

  /** Why a certificate would be rejected now; undefined: it would not. Its chain is looked at as far as the other side has sent it. */
  refusalOf(certificate: X509Certificate): string | undefined {
    for (let each: X509Certificate | undefined = certificate; each !== undefined; each = issuerOf(each)) {
      const authority = this.#authorityOf(each);
      if (this.#isRevoked(each) || (authority !== undefined && this.#isRevoked(authority))) {
        return 'its certificate is revoked';
      }
      if (authority !== undefined) return undefined;
    }
    return this.#authorities === undefined ? undefined : 'the CA of its certificate is no longer trusted';
  }

  #authorityOf(certificate: X509Certificate): X509Certificate | undefined {
    return this.#authorities?.find(
      (authority) =>
        certificate.fingerprint256 === authority.fingerprint256 ||
        (certificate.checkIssued(authority) && certificate.verify(authority.publicKey)),
    );
  }

  #isRevoked({ raw }: X509Certificate): boolean {
    const { issuer, serial } = issueOf(raw);
    return this.#revoked.get(issuer)?.has(serial) === true;
  }
}

/** A certificate that has signed itself ends its chain. */
function issuerOf(certificate: X509Certificate): X509Certificate | undefined {
  const { issuerCertificate: issuer } = certificate;
  return issuer?.fingerprint256 === certificate.fingerprint256 ? undefined : issuer;
}

/** The name of the CA, and the serial numbers that it has revoked. */
function readList(pem: string): [issuer: string, serials: ReadonlySet<string>] {
  const der = Buffer.from(pem.replace(/-----[^-]+-----/g, ''), 'base64');
  const fields = elementsOf(elementsOf(elementsOf(der)[0]!.content)[0]!.content);
  // Version (optional), algorithm, issuer, one or two times, revoked certificates (optional), extensions (optional).
  const [, issuer, ...others] = fields[0]!.tag === Tag.integer ? fields.slice(1) : fields;
  const revoked = others.find(({ tag }) => tag === Tag.sequence);
  const serials = elementsOf(revoked?.content ?? Buffer.alloc(0)).map(({ content }) => elementsOf(content)[0]!);
  return [distinguishedName(issuer!), new Set(serials.map(({ content }) => content.toString('hex')))];
}
