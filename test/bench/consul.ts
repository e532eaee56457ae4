/** A Consul server that keeps its data on disk, and consul-template beside it. */
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestProcess } from '../harness/test-process.js';
import { until } from '../harness/until.js';
import { takeFreePorts } from '../harness/free-ports.js';
import { repositoryRoot } from '../harness/repository.js';

export const CONSUL_TOOLS = process.env['CORRAL_CONSUL'] ?? join(tmpdir(), 'corral-consul');
const PORTS = { first: 26_100, last: 26_199 };

export class Consul {
  /** The address of the server's HTTP API. */
  readonly address: string;
  readonly #directory: string;
  readonly #processes: TestProcess[] = [];

  private constructor(directory: string, httpPort: number) {
    this.#directory = directory;
    this.address = `127.0.0.1:${httpPort}`;
  }

  /** Builds the programs if they are missing, which takes minutes. */
  static async start(directory: string, more: object = {}): Promise<Consul> {
    if (!existsSync(join(CONSUL_TOOLS, 'consul'))) {
      execFileSync(join(repositoryRoot(), 'test/bench/install-consul.sh'), [CONSUL_TOOLS], { stdio: 'inherit' });
    }
    const [http = 0, server, serf] = await takeFreePorts(PORTS, 3);
    const settings = {
      server: true,
      bootstrap: true,
      bind_addr: '127.0.0.1',
      data_dir: 'consul-data',
      disable_update_check: true,
      ports: { http, server, serf_lan: serf, serf_wan: -1, dns: -1, grpc_tls: -1 },
      // All clients of a benchmark come from one address, so the limit per client is raised.
      limits: { http_max_conns_per_client: 10_000 },
      // The setting that Consul recommends for production.
      performance: { raft_multiplier: 1 },
      ...more,
    };
    writeFileSync(join(directory, 'consul.json'), JSON.stringify(settings));
    const consul = new Consul(directory, http);
    consul.#run('consul', ['agent', '-config-file=consul.json', '-log-level=error']);
    try {
      await until(
        'Consul has a leader',
        () => consul.put('kv/started', ''),
        () => true,
      );
      return consul;
    } catch (error) {
      await consul.stop();
      throw error;
    }
  }

  /** The process id of the server. */
  get pid(): number {
    return this.#processes[0]!.pid;
  }

  async put(path: string, body: string): Promise<void> {
    const response = await fetch(`http://${this.address}/v1/${path}`, { method: 'PUT', body });
    const text = await response.text();
    if (!response.ok) throw new Error(`Consul answered ${response.status}: ${text}`);
  }

  /** Starts consul-template with its defaults. @returns its process id */
  render(template: string, file: string): number {
    return this.#run('consul-template', [`-consul-addr=${this.address}`, `-template=${template}:${file}`]).pid;
  }

  async stop(): Promise<void> {
    for (const child of this.#processes.toReversed()) await child.kill();
  }

  #run(name: string, args: readonly string[]): TestProcess {
    const child = new TestProcess(join(CONSUL_TOOLS, name), args, {
      cwd: this.#directory,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    this.#processes.push(child);
    return child;
  }
}
