/** A Kerberos realm of its own on loopback: MIT's key distribution center, as Debian ships it. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_PORT_RANGE, returnPorts, takeFreePorts } from '../../../../harness/index.js';
import type { Requirement } from '../../../../harness/requirements.js';
import { buildDirectory, whyNoFile } from './tools.js';

const REALM = 'EXAMPLE.TEST';

/** Needs a key distribution center, and the command that makes its principals. */
export const needsKerberos: Requirement = () =>
  whyNoFile('/usr/sbin/krb5kdc', 'krb5-kdc') ?? whyNoFile('/usr/sbin/kadmin.local', 'krb5-admin-server');

/** A running center; `stop` must be called. */
export class KeyDistributionCenter {
  readonly #directory = buildDirectory('kerberos');
  readonly #port: number;

  private constructor(port: number) {
    this.#port = port;
  }

  static async start(): Promise<KeyDistributionCenter> {
    const [port = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    const center = new KeyDistributionCenter(port);
    center.#write();
    center.#run('/usr/sbin/kdb5_util', 'create', '-s', '-P', 'master', '-r', REALM);
    // krb5kdc goes into the background as soon as it listens.
    center.#run('/usr/sbin/krb5kdc', '-P', center.#at('pid'));
    return center;
  }

  /** What tells clients and servers where the realm is. */
  get configurationFile(): string {
    return this.#at('krb5.conf');
  }

  get environment(): Readonly<Record<string, string>> {
    return {
      KRB5_CONFIG: this.configurationFile,
      KRB5_KDC_PROFILE: this.#at('kdc.conf'),
      KRB5RCACHENAME: `file2:${this.#at('replays')}`,
    };
  }

  /** Makes a principal. Returns the keytab with its key. */
  addPrincipal(name: string): string {
    this.#run('/usr/sbin/kadmin.local', 'add_principal', '-randkey', name);
    return this.exportKey(name);
  }

  /** Gives a principal a new key. Its keytab has the old one until `exportKey`. */
  changeKey(name: string): void {
    this.#run('/usr/sbin/kadmin.local', 'change_password', '-randkey', name);
  }

  exportKey(name: string): string {
    const keytab = this.#at(`${name.replaceAll('/', '-')}.keytab`);
    this.#run('/usr/sbin/kadmin.local', 'ktadd', '-norandkey', '-k', keytab, name);
    return keytab;
  }

  stop(): void {
    process.kill(Number(readFileSync(this.#at('pid'), 'utf8')));
    returnPorts([this.#port]);
  }

  #at(file: string): string {
    return join(this.#directory, file);
  }

  #run(command: string, ...args: readonly string[]): void {
    execFileSync(command, args, { stdio: 'pipe', env: { ...process.env, ...this.environment } });
  }

  #write(): void {
    const address = `127.0.0.1:${this.#port}`;
    const client = [
      '[libdefaults]',
      `default_realm = ${REALM}`,
      'udp_preference_limit = 1',
      ...['dns_lookup_kdc', 'dns_lookup_realm', 'dns_canonicalize_hostname', 'rdns'].map((key) => `${key} = false`),
      '[realms]',
      `${REALM} = {`,
      `kdc = ${address}`,
      '}',
    ];
    const center = [
      '[kdcdefaults]',
      'kdc_listen = ""',
      `kdc_tcp_listen = ${address}`,
      '[realms]',
      `${REALM} = {`,
      `database_name = ${this.#at('principals')}`,
      `key_stash_file = ${this.#at('stash')}`,
      '}',
    ];
    writeFileSync(this.configurationFile, client.join('\n'));
    writeFileSync(this.#at('kdc.conf'), center.join('\n'));
  }
}
