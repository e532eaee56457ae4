import type { ClientOptions } from '@corral/client';
import {
  decodeRecord,
  decodeText,
  encodeRecord,
  errorCodeOf,
  newerRecordError,
  silentLogger,
} from '@corral/primitives';
import { replaceFile } from '@corral/storage';
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CommandFailedError } from '../command.js';
import { issueCertificate, needsRenewal, trustedCertsOf } from './authority.js';
import { type Authority, type Cluster, connectStringOf, identityOf } from './cluster.js';

/** The directory of a host, of the operator or of a direct client. Only its owner may read the files, because most hold secrets. */
export class ClusterDirectory {
  readonly path: string;

  constructor(path: string) {
    this.path = resolve(path);
  }

  pathOf(name: string): string {
    return join(this.path, name);
  }

  read(name: string): string | undefined {
    try {
      return decodeText(readFileSync(this.pathOf(name)), this.pathOf(name));
    } catch (cause) {
      if (errorCodeOf(cause) === 'ENOENT') return undefined;
      throw this.#failure('read', name, cause);
    }
  }

  /** Replaces a file atomically. An unchanged file is left alone, because servers reload what is touched. */
  write(name: string, text: string): void {
    if (this.read(name) === text) return;
    try {
      mkdirSync(dirname(this.pathOf(name)), { recursive: true, mode: 0o700 });
      replaceFile(this.pathOf(name), Buffer.from(text), 0o600);
    } catch (cause) {
      throw this.#failure('write', name, cause);
    }
  }

  /** @throws CommandFailedError that ends with the remedy */
  readRecord<T extends object>(name: string, remedy: string): T {
    const text = this.read(name);
    const record = decodeRecord<T>(text ?? '');
    if (record !== undefined) return record;
    const fault = `${this.pathOf(name)} ${text === undefined ? 'does not exist' : 'is damaged'}; ${remedy}`;
    throw new CommandFailedError(newerRecordError(this.pathOf(name), text ?? '')?.message ?? fault);
  }

  readCluster(): Cluster {
    return this.readRecord('cluster.json', 'name a directory of "corral cluster init", or copy that file from a host');
  }

  writeCluster(cluster: Cluster): void {
    this.write('cluster.json', encodeRecord(cluster));
  }

  /** Brings `ca.pem` and `tls.pem` up to date. */
  async certify(authority: Authority, name: string, hosts: readonly string[] = []): Promise<void> {
    if (needsRenewal(this.read('tls.pem') ?? '', authority, hosts, Date.now())) {
      this.write('tls.pem', await issueCertificate(authority, name, hosts));
    }
    this.write('ca.pem', trustedCertsOf(authority));
  }

  readonly tls = (): { readonly ca: string; readonly cert: string; readonly key: string } => {
    const own = this.read('tls.pem') ?? '';
    return { ca: this.read('ca.pem') ?? '', cert: own, key: own };
  };

  /** Returns the options with which the cluster's superuser connects to these hosts. */
  clientOptions(cluster: Cluster, hosts: readonly string[]): ClientOptions {
    return {
      connect: connectStringOf(hosts),
      auth: identityOf(cluster, 'operator').credentials,
      tls: this.tls,
      logger: silentLogger,
    };
  }

  #failure(action: string, name: string, cause: unknown): CommandFailedError {
    const remedy = `${this.path} must be a writable directory of the user who runs this command`;
    return new CommandFailedError(
      `failed to ${action} ${this.pathOf(name)} (${errorCodeOf(cause) ?? String(cause)}); ${remedy}`,
      { cause },
    );
  }
}
