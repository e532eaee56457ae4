/** Three members and two platforms that issue certificates, with the proxies that a test starts. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '@corral/client';
import { type Registration, Registry } from '@corral/registry';
import { HttpApi } from '../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { until } from '../../harness/until.js';
import { DEFAULT_PORT_RANGE, takeFreePorts, ProcessEnsemble } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { Caller } from './caller.js';
import { tools } from './tools.js';

export interface Sidecar {
  readonly process: Caller;
  readonly listenPort: number;
  readonly inboundPort: number;
  /** Reads a page of its admin interface. */
  admin(path: string): Promise<string>;
}

export interface SidecarOptions {
  /** The application; the sidecar accepts its calls at the same address. */
  readonly app?: { readonly address: string; readonly port: number };
  readonly flags?: readonly string[];
}

export interface Published {
  readonly status: number;
  readonly release: { readonly release: number };
  readonly acknowledgement: { readonly subscribers: number; readonly acknowledged: number; readonly failed: unknown[] };
}

export class SecureStage {
  readonly directory = mkdtempSync(join(tmpdir(), 'corral-secure-'));
  readonly platforms: PlatformProcess[] = [];
  /** The clean-up steps, which `stop` runs in reverse order. */
  readonly ends: (() => unknown)[] = [() => rmSync(this.directory, { recursive: true })];
  ensemble!: ProcessEnsemble;
  client!: Client;
  registry!: Registry;
  #proxyCount = 0;

  async start(): Promise<void> {
    this.ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
    this.ends.push(() => this.ensemble.stop());
    const connect = this.ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join();
    const keyFile = join(this.directory, 'keys');
    writeFileSync(keyFile, `one:${randomBytes(32).toString('base64')}\n`, { mode: 0o600 });
    const environment = {
      ...ANY_PORTS,
      CORRAL_PLATFORM_IDENTITY_ENABLED: 'true',
      CORRAL_PLATFORM_CONFIG_KEY_FILE: keyFile,
    };
    while (this.platforms.length < 2) {
      const platform = await PlatformProcess.start({ commandLine: ['platform', '--server', connect], environment });
      this.platforms.push(platform);
      this.ends.push(() => platform.stop('SIGKILL'));
    }
    this.client = await Client.connect({ connect, sessionTimeoutMs: 40_000 });
    this.registry = new Registry(this.client);
    this.ends.push(
      () => this.client.close(),
      () => this.registry.close(),
    );
  }

  async stop(): Promise<void> {
    for (const end of this.ends.reverse()) await end();
  }

  /** Runs `corral` against the first platform. */
  corral(...line: readonly string[]): Promise<{ code: number; stdout: string; stderr: string }> {
    const main = join(repositoryRoot(), 'apps/cli/bin/corral.js');
    const url = line[1] === 'bootstrap' ? [] : ['--url', this.platforms[0]!.url];
    return new Promise((resolve) => {
      execFile(process.execPath, [main, ...line, ...url], { env: {} }, (error, stdout, stderr) =>
        resolve({ code: Number(error?.code ?? 0), stdout, stderr }),
      );
    });
  }

  /** Starts a program that `stop` ends. */
  run(command: string, line: readonly string[], environment?: Readonly<Record<string, string>>): Caller {
    const program = new Caller(command, line, environment);
    this.ends.push(() => program.stop());
    return program;
  }

  /** Writes the certificate files of a service, and returns their directory and contents. */
  async certificate(service: string): Promise<{ directory: string; ca: Buffer; cert: Buffer; key: Buffer }> {
    const directory = join(this.directory, service);
    await this.#succeed('mesh', 'certificate', service, directory);
    const read = (name: string): Buffer => readFileSync(join(directory, `${name}.pem`));
    return { directory, ca: read('ca'), cert: read('cert'), key: read('key') };
  }

  /** Writes a bootstrap file. Proxies take the platforms in turn. */
  async bootstrap(service: string, id: string, flags: readonly string[]): Promise<string> {
    const platform = this.platforms[this.#proxyCount++ % this.platforms.length]!.grpcAddress;
    const file = join(this.directory, `${id}.yaml`);
    writeFileSync(
      file,
      await this.#succeed('mesh', 'bootstrap', service, '--id', id, '--platform', platform, ...flags),
    );
    return file;
  }

  /** Starts a sidecar, and resolves when it has its configuration. */
  async sidecar(service: string, id: string, { app, flags = [] }: SidecarOptions = {}): Promise<Sidecar> {
    const [listenPort = 0, inboundPort = 0, adminPort = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 3);
    const file = await this.bootstrap(service, id, [
      ...['--identity', '--listen', `127.0.0.1:${listenPort}`, '--admin', `127.0.0.1:${adminPort}`, ...flags],
      ...(app ? ['--inbound', `${app.address}:${inboundPort}`, '--app', `${app.address}:${app.port}`] : []),
    ]);
    const drain = ['--drain-time-s', '5', '--drain-strategy', 'immediate'];
    const envoy = this.run(tools.envoy, [
      '-c',
      file,
      '--disable-hot-restart',
      '--concurrency',
      '1',
      '-l',
      'error',
      ...drain,
    ]);
    const admin = async (path: string): Promise<string> => (await fetch(`http://127.0.0.1:${adminPort}${path}`)).text();
    await until(
      `${id} is ready`,
      async () => `${await admin('/stats?filter=workers_started').catch(String)} ${envoy.errors}`,
      (seen) => seen.includes('workers_started: 1'),
    );
    return { process: envoy, listenPort, inboundPort, admin };
  }

  /** Starts a sidecar in front of an application, and registers it. */
  async serve(
    service: string,
    id: string,
    options: Required<SidecarOptions>,
  ): Promise<Sidecar & { registration: Registration }> {
    const sidecar = await this.sidecar(service, id, options);
    const { address, port } = options.app;
    const metadata = { meshPort: String(sidecar.inboundPort), meshAppPort: String(port) };
    const registration = await this.registry.register({ service, address, port: sidecar.inboundPort, metadata });
    return { ...sidecar, registration };
  }

  /** Resolves when all proxies have answered. */
  async publish(meshSecurity: object): Promise<Published> {
    // A stopped proxy stays a subscriber for 30 s, which is the client's usual timeout.
    const link = { fetch, timeout: () => AbortSignal.timeout(90_000), hold: <T>(work: Promise<T>) => work };
    const api = new HttpApi(this.platforms[0]!.url, undefined, link);
    const { status, body } = await api.send('POST', '/v1/config/namespaces/default/applications/mesh/releases', {
      changes: [{ name: 'security', format: 'json', content: JSON.stringify({ meshSecurity }) }],
      wait: { share: 1, timeoutMs: 60_000 },
    });
    return { ...(body as unknown as Published), status };
  }

  async #succeed(...line: readonly string[]): Promise<string> {
    const { code, stderr, stdout } = await this.corral(...line);
    if (code !== 0) throw new Error(`corral ${line.join(' ')} failed: ${stderr}`);
    return stdout;
  }
}
