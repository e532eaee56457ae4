/** Real certificates for a test, made by OpenSSL. */
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Requirement } from '../../../harness/requirements.js';

/** Needs the `openssl` command. */
export const needsOpenssl: Requirement = () => {
  try {
    execFileSync('openssl', ['version'], { stdio: 'ignore' });
    return undefined;
  } catch {
    return 'openssl is missing (Debian: apt-get install openssl)';
  }
};

/** A private key and its certificate, as PEM. */
export interface Certificate {
  readonly key: string;
  readonly cert: string;
}

/** A private certificate authority that keeps its files in a directory. */
export class Authority {
  readonly #directory: string;

  /** Makes the authority's key and certificate. */
  constructor(directory: string, name = 'a test authority') {
    mkdirSync(directory);
    this.#directory = directory;
    this.#openssl('req', '-x509', ...this.#newKey('ca'), '-subj', `/CN=${name}`, '-days', '2', '-out', 'ca.pem');
  }

  /** The authority's own certificate, which clients are given to trust. */
  get cert(): string {
    return this.#read('ca.pem');
  }

  /** Issues a certificate for a host, such as `DNS:localhost` or `IP:127.0.0.1`. With 0 days it expires at once. */
  issue(altName: string, subject = '/CN=a test', days = 2): Certificate {
    this.#openssl('req', ...this.#newKey('issued'), '-subj', subject, '-out', 'issued.csr');
    writeFileSync(join(this.#directory, 'issued.ext'), `subjectAltName=${altName}\n`);
    const signing = [
      '-CA',
      'ca.pem',
      '-CAkey',
      'ca.key',
      '-CAcreateserial',
      '-days',
      `${days}`,
      '-extfile',
      'issued.ext',
    ];
    this.#openssl('x509', '-req', '-in', 'issued.csr', ...signing, '-out', 'issued.pem');
    return { key: this.#read('issued.key'), cert: this.#read('issued.pem') };
  }

  /** The revocation list of this authority, as PEM. */
  revocationList(revoked: readonly Certificate[]): string {
    const entries = revoked.map(({ cert }) => {
      const { serialNumber, validTo } = new X509Certificate(cert);
      const [expiry, now] = [new Date(validTo), new Date()].map(
        (date) => `${date.toISOString().slice(2, 19).replace(/[-T:]/g, '')}Z`,
      );
      return `R\t${expiry}\t${now}\t${serialNumber}\tunknown\t/CN=revoked\n`;
    });
    writeFileSync(join(this.#directory, 'index.txt'), entries.join(''));
    writeFileSync(
      join(this.#directory, 'ca.cnf'),
      '[ca]\ndefault_ca=own\n[own]\ndatabase=index.txt\ndefault_md=sha256\n',
    );
    const signing = ['-config', 'ca.cnf', '-keyfile', 'ca.key', '-cert', 'ca.pem', '-crldays', '2'];
    this.#openssl('ca', '-gencrl', ...signing, '-out', 'ca.crl');
    return this.#read('ca.crl');
  }

  #newKey(name: string): string[] {
    return ['-newkey', 'rsa:2048', '-noenc', '-keyout', `${name}.key`];
  }

  #read(file: string): string {
    return readFileSync(join(this.#directory, file), 'utf8');
  }

  #openssl(...args: string[]): void {
    execFileSync('openssl', args, { cwd: this.#directory, stdio: ['ignore', 'ignore', 'pipe'] });
  }
}
