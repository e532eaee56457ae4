/** Unmodified clients of Consul. Each is given an address and a token, and knows nothing of Corral. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { buildGo } from '../../bench/peers/systems.js';
import { takeFreePorts } from '../../harness/free-ports.js';
import { repositoryRoot } from '../../harness/repository.js';
import { TestProcess } from '../../harness/test-process.js';
import { compileJava, javaCommand, mavenClassPath } from '../programs/foreign/support/java.js';
import { removeBuildDirectories } from '../programs/foreign/support/tools.js';
import { TOKEN } from './corral-cluster.js';
import { tool } from './tools.js';

const SOURCES = join(repositoryRoot(), 'test/ecosystem/consul/programs');
const SPRING_4 = { 'boot.version': '4.2.0', 'cloud.version': '2026.0.0' };

export type Kind = 'go' | 'node' | 'python' | 'spring3' | 'spring4';

/** What a service answers. */
export interface Seen {
  readonly port: number;
  readonly greeting?: string;
  readonly stock?: number;
}

export interface Service {
  readonly name: string;
  readonly id: string;
  readonly port: number;
  readonly process: TestProcess;
}

export const freePort = async (): Promise<number> => (await takeFreePorts({ first: 26_350, last: 26_399 }, 1))[0]!;

/** `host` selects the service behind a Traefik. @throws unless the status is 200 */
export async function ask(port: number, host = 'localhost', headers = {}): Promise<Seen> {
  const request = get({ host: '127.0.0.1', port, headers: { host, ...headers } });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`${host} at ${port}: ${response.statusCode} ${body}`);
  return JSON.parse(body) as Seen;
}

export class Programs {
  readonly directory = mkdtempSync(join(tmpdir(), 'corral-consul-clients-'));
  readonly #running: TestProcess[] = [];
  readonly #commands: ReadonlyMap<Kind, readonly string[]>;

  /** Compiles these services, which blocks the process. */
  constructor(kinds: readonly Kind[]) {
    this.#commands = new Map(kinds.map((kind) => [kind, commandOf(kind)]));
  }

  write(name: string, content: string): string {
    writeFileSync(join(this.directory, name), content);
    return join(this.directory, name);
  }

  run(agent: string, [command, ...args]: readonly string[], token = TOKEN): TestProcess {
    const environment = {
      CONSUL_HTTP_ADDR: agent,
      CONSUL_HTTP_TOKEN: token,
      CHECKPOINT_DISABLE: '1',
      PYTHONPATH: tool('python'),
      no_proxy: '*',
    };
    const started = new TestProcess(command!, args, { cwd: this.directory, environment });
    this.#running.push(started);
    return started;
  }

  /** Runs Consul's command line, and resolves with its output. */
  async cli(agent: string, line: string, consul = tool('consul')): Promise<string> {
    const command = this.run(agent, [consul, ...line.split(' ')]);
    if ((await command.ended()).code !== 0) throw new Error(`consul ${line}: ${command.output}`);
    return command.stdout.trim();
  }

  async service(kind: Kind, agent: string, token = TOKEN): Promise<Service> {
    const [name, port] = [`shop-${kind}`, await freePort()];
    const id = `${name}-${port}`;
    const args = kind.startsWith('spring')
      ? springFlags(kind, { name, id, port }, agent, token)
      : [name, `${port}`, tool('node/node_modules/consul')];
    return { name, id, port, process: this.run(agent, [...this.#commands.get(kind)!, ...args], token) };
  }

  /** Starts Traefik, and resolves with its port. Traefik polls once an hour, so only its blocking queries keep it current. */
  async traefik(agent: string): Promise<number> {
    const port = await freePort();
    const catalog = [`endpoint.address=${agent}`, `endpoint.token=${TOKEN}`, 'watch=true', 'refreshInterval=1h'];
    this.run(agent, [
      tool('conda/bin/traefik'),
      ...['--global.checkNewVersion=false', '--global.sendAnonymousUsage=false'],
      ...[`--entryPoints.web.address=127.0.0.1:${port}`, '--providers.providersThrottleDuration=100ms'],
      ...catalog.map((flag) => `--providers.consulCatalog.${flag}`),
    ]);
    return port;
  }

  /** Starts Prometheus, and resolves with its port. */
  async prometheus(server: string): Promise<number> {
    const port = await freePort();
    const discovery = { server, token: TOKEN, tags: ['metrics'], refresh_interval: '1s' };
    const job = { job_name: 'consul', consul_sd_configs: [discovery] };
    this.write('prometheus.yml', JSON.stringify({ scrape_configs: [job] }));
    this.run(server, [tool('conda/bin/prometheus'), `--web.listen-address=127.0.0.1:${port}`]);
    return port;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.map((each) => each.kill()));
    rmSync(this.directory, { recursive: true });
    removeBuildDirectories();
  }
}

function commandOf(kind: Kind): string[] {
  if (kind === 'go') return [buildGo('consul-service', join(SOURCES, 'service.go'))];
  if (kind === 'python') return ['python3', join(SOURCES, 'service.py')];
  if (kind === 'node') return [process.execPath, join(SOURCES, 'service.cjs')];
  const folder = join(SOURCES, 'spring');
  const jars = mavenClassPath(folder, kind === 'spring4' ? SPRING_4 : {});
  const java = javaCommand(compileJava([folder], jars), 'shop.Shop', [], 0, jars);
  return [java.command, ...java.arguments];
}

/** The older Spring has the defaults: an HTTP check and single keys. The newer one has a heartbeat, and reads YAML. */
function springFlags(kind: Kind, { id, name, port }: Omit<Service, 'process'>, agent: string, token: string): string[] {
  const consul = [
    ...['host=127.0.0.1', `port=${agent.split(':')[1]}`, 'config.name=shop', `discovery.instance-id=${id}`],
    ...[`config.acl-token=${token}`, `discovery.acl-token=${token}`],
    ...['discovery.hostname=127.0.0.1', 'discovery.health-check-interval=2s'],
    ...(kind === 'spring4' ? ['discovery.heartbeat.enabled=true', 'config.format=yaml'] : []),
  ];
  return [
    ...[`--spring.application.name=${name}`, '--server.address=127.0.0.1', `--server.port=${port}`],
    ...['--spring.config.import=consul:', '--spring.profiles.active=eu'],
    '--management.endpoint.health.probes.enabled=true',
    ...consul.map((flag) => `--spring.cloud.consul.${flag}`),
  ];
}
