import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { postgres } from '../../databases/harness/databases.js';
import { makeHostDirectory } from '../../databases/harness/host.js';
import { descendantsOf, run, signalAll } from '../../databases/harness/processes.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { inheritedEnvironment, TestProcess } from '../../../harness/test-process.js';
import { tools } from '../../mesh/tools.js';

export const CORRAL = join(repositoryRoot(), 'apps/cli/bin/corral.js');
export const NGINX = '/usr/sbin/nginx';
export const NUMBERS = [1, 2, 3];
export const PORT_NAMES = [
  'client',
  'quorum',
  'election',
  'http',
  'grpc',
  'pricing',
  'nginx',
  'envoy',
  'dns',
  'tcp',
] as const;
/** Only the superuser may hand over the leadership. */
export const AUTH = 'digest:super:secret';

const SUPER_DIGEST = `super:${createHash('sha1').update('super:secret').digest('base64')}`;
const addressOf = (number: number): string => `127.0.0.1${number}`;

/** The ports, which are the same on every host. */
export type Ports = Readonly<Record<(typeof PORT_NAMES)[number], number>>;

export interface Pod {
  readonly process: TestProcess;
  readonly url: string;
}

/** One of three hosts: a member, a platform, PostgreSQL with its agent, a Nest service, and nginx and Envoy under `corral run`. */
export class Machine {
  readonly name: string;
  readonly address: string;
  readonly processes = new Map<string, TestProcess>();
  readonly #directory: string;

  constructor(
    readonly number: number,
    home: string,
    readonly ports: Ports,
    readonly databasePort: number,
  ) {
    this.name = `web-${number}`;
    this.address = addressOf(number);
    this.#directory = makeHostDirectory(home, this.name);
  }

  get servers(): string {
    return this.#everywhere(this.ports.client).join();
  }

  get urls(): string {
    return this.#everywhere(this.ports.http)
      .map((each) => `http://${each}`)
      .join();
  }

  startServers(hasDns = false): void {
    const { address, number, ports } = this;
    mkdirSync(join(this.#directory, 'member'), { recursive: true });
    this.#write('member/myid', String(number));
    const lines = [
      ...['tickTime=1000', 'initLimit=20', 'syncLimit=10', 'admin.enableServer=false', 'maxClientCnxns=0'],
      // Connections between loopback addresses come from this one.
      'corral.peerAddresses=127.0.0.1',
      `dataDir=${this.#directory}/member`,
      `DigestAuthenticationProvider.superDigest=${SUPER_DIGEST}`,
      ...NUMBERS.map(
        (id) => `server.${id}=${addressOf(id)}:${ports.quorum}:${ports.election};${addressOf(id)}:${ports.client}`,
      ),
    ];
    this.#start('member', [CORRAL, 'serve', this.#write('zoo.cfg', lines.join('\n'))]);
    const platform = {
      connect: this.servers,
      http: { address, port: ports.http },
      grpc: { address, port: ports.grpc },
      dns: { enabled: hasDns, address, port: ports.dns },
    };
    this.#start('platform', [CORRAL, 'platform', this.#write('platform.yaml', JSON.stringify({ platform }))]);
  }

  async startPrograms(): Promise<void> {
    const { address, databasePort, name, number, ports, servers } = this;
    const agent = {
      id: `db-${number}`,
      address: `127.0.0.1:${databasePort}`,
      failoversMax: 1000,
      postgres: postgres.prepare(this.#directory, databasePort),
    };
    this.#write('agent.yaml', JSON.stringify(agent));
    this.#corral('agent', `failover run orders-db --driver postgres --config agent.yaml --server ${servers}`);
    this.#start('pricing', [
      join(repositoryRoot(), 'test/dist/ecosystem/discovery/evacuation/pricing.js'),
      servers,
      address,
      String(ports.pricing),
    ]);

    const connection = number === 1 ? `--server ${servers}` : `--url ${this.urls}`;
    const registered = (service: 'envoy' | 'nginx'): string =>
      `run ${connection} --service ${service} --id ${service}-${number} --address ${address} --port ${ports[service]}`;
    this.#write('nginx.tpl', nginxTemplate(`${address}:${ports.nginx}`));
    this.#corral(
      'nginx',
      `${registered('nginx')} --template nginx.tpl:nginx.conf --reload SIGHUP -- ${NGINX} -p . -c nginx.conf`,
    );
    const bootstrap = `mesh bootstrap envoy --id envoy-${name} --listen ${address}:${ports.envoy} --platform ${this.#everywhere(ports.grpc).join()}`;
    this.#write('envoy.yaml', await run([process.execPath, CORRAL, ...bootstrap.split(' ')]));
    this.#corral(
      'envoy',
      `${registered('envoy')} -- ${tools.envoy} -c envoy.yaml --concurrency 1 --disable-hot-restart -l error`,
    );
  }

  /** A Nest service that needs five seconds to become ready. Like a pod, each has an address of its own. */
  startPod(generation: number): Pod {
    const address = `127.0.${this.number}.${generation + 1}`;
    const script = join(repositoryRoot(), 'test/dist/ecosystem/discovery/evacuation/slow-starter.js');
    this.#start(`pod-${generation}`, [script, this.servers, address, String(this.ports.pricing)]);
    return { process: this.processes.get(`pod-${generation}`)!, url: `http://${address}:${this.ports.pricing}` };
  }

  /** A program under `corral run` that keeps connections open, and that SIGTERM ends at once. */
  startReports(): void {
    const { address, ports } = this;
    const server = `require('http').createServer({ keepAliveTimeout: 0 }, (request, response) => {
      setTimeout(() => response.end('${address}'), Number(request.headers['x-delay-ms']));
    }).listen(${ports.pricing}, '${address}');`;
    const flags = `--service reports --address ${address} --port ${ports.pricing}`;
    this.#corral(
      'reports',
      `run --url ${this.urls} ${flags} -- ${process.execPath} ${this.#write('reports.cjs', server)}`,
    );
  }

  /** nginx and Envoy in front of `pricing`, for a machine that only calls. Envoy also forwards TCP. */
  async startProxies(): Promise<void> {
    const { address, ports } = this;
    this.#write('nginx.tpl', nginxTemplate(`${address}:${ports.nginx}`));
    this.#corral(
      'nginx',
      `run --url ${this.urls} --id nginx --template nginx.tpl:nginx.conf --reload SIGHUP -- ${NGINX} -p . -c nginx.conf`,
    );
    const listeners = `--listen ${address}:${ports.envoy} --upstream ${ports.tcp}=pricing`;
    const bootstrap = `mesh bootstrap edge --id envoy ${listeners} --platform ${this.#everywhere(ports.grpc).join()}`;
    this.#write('envoy.yaml', await run([process.execPath, CORRAL, ...bootstrap.split(' ')]));
    const flags = '-c envoy.yaml --concurrency 1 --disable-hot-restart -l error'.split(' ');
    this.processes.set('envoy', new TestProcess(tools.envoy, flags, { cwd: this.#directory }));
  }

  /** All processes stop first, so that none reacts to the end of another. */
  async switchOff(): Promise<void> {
    const running = [...this.processes.values()].filter(({ end }) => end === undefined);
    const pids = [...running.flatMap(({ pid }) => [pid, ...descendantsOf(pid)]), ...postgres.pids(this.#directory)];
    signalAll(pids, 'SIGSTOP');
    signalAll(pids, 'SIGKILL');
    await Promise.all(running.map((each) => each.ended()));
  }

  /** The hosts with servers, this one first. */
  #everywhere(port: number): string[] {
    return [...new Set([this.number, ...NUMBERS])]
      .filter((number) => NUMBERS.includes(number))
      .map((number) => `${addressOf(number)}:${port}`);
  }

  #corral(role: string, line: string): void {
    this.#start(role, [CORRAL, ...line.split(' ')]);
  }

  #start(role: string, args: readonly string[]): void {
    const env = { ...inheritedEnvironment(), CORRAL_HOST_NAME: this.name };
    this.processes.set(role, new TestProcess(process.execPath, args, { cwd: this.#directory, env }));
  }

  #write(name: string, text: string): string {
    writeFileSync(join(this.#directory, name), `${text}\n`);
    return name;
  }
}

/** nginx makes no retries, because they would hide a call to a host that is off. */
const nginxTemplate = (listen: string): string => `daemon off; pid nginx.pid; error_log stderr; events {}
http {
  access_log off;
  upstream pricing {
    {% for each in services.pricing %}server {{ each.endpoint }};{% else %}server 127.0.0.1:1 down;{% endfor %}
  }
  server { listen ${listen}; location / { proxy_pass http://pricing; proxy_next_upstream off; } }
}`;
