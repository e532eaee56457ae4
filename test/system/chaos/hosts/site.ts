/** Servers in network namespaces, and a machine `office` for the operator, the services and a load balancer. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { VirtualNetwork } from '../../../ecosystem/programs/network/virtual-network.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';
import { until } from '../../../harness/until.js';

export class Site {
  readonly servers = new Map<string, TestProcess>();
  readonly #processes: TestProcess[] = [];
  readonly #hostsText: string;

  constructor(readonly network: VirtualNetwork) {
    this.#hostsText = readFileSync(this.pathOf('hosts'), 'utf8');
    mkdirSync(this.pathOf('bin'));
    const script = `#!/bin/sh\nexec "${process.execPath}" "${join(repositoryRoot(), 'apps/cli/bin/corral.js')}" "$@"\n`;
    writeFileSync(this.pathOf('bin/corral'), script, { mode: 0o755 });
  }

  pathOf(name: string): string {
    return join(this.network.directory, name);
  }

  start(script: string, host = 'office'): TestProcess {
    const [program, ...args] = this.network
      .host(host)
      .commandLine(['sh', '-aec', `cd "${this.network.directory}"; ${script}`]);
    const started = new TestProcess(program!, args, {
      environment: { PATH: `${this.pathOf('bin')}:${process.env['PATH']}` },
    });
    this.#processes.push(started);
    return started;
  }

  /** Runs the operator's commands. @throws Error with their output if one fails */
  async run(script: string): Promise<string> {
    const shell = this.start(`[ ! -f shop/env ] || . shop/env; ${script}`);
    if ((await shell.ended(120_000)).code !== 0) throw new Error(`${script}: ${shell.output}`);
    return shell.stdout;
  }

  /** Copies a host's directory to it, and starts it. */
  install(host: string): TestProcess {
    cpSync(this.pathOf(`shop/hosts/${host}`), this.pathOf(`disk-${host}`), { recursive: true });
    return this.powerOn(host);
  }

  powerOn(host: string): TestProcess {
    this.network.host(host).execute(['ip', 'link', 'set', 'eth0', 'up']);
    const server = this.start(`exec corral serve disk-${host}`, host);
    this.servers.set(host, server);
    return server;
  }

  /** The link goes down first, so that no peer learns that the sockets have closed. */
  async cutPower(host: string): Promise<void> {
    this.network.host(host).execute(['ip', 'link', 'set', 'eth0', 'down']);
    await this.servers.get(host)!.kill();
  }

  /** Waits until the cluster is whole, and points the name `corral` to its hosts. Returns them, the leader first. */
  async untilWhole(): Promise<string[]> {
    const status = await until(
      'the cluster is whole',
      () => this.run('sleep 1; corral cluster status shop -o json'),
      Boolean,
      120_000,
    );
    const { hosts } = JSON.parse(status) as { hosts: { host: string; state: string }[] };
    const records = hosts.map(({ host }) => `${this.network.host(host).address} corral`.padEnd(30)).join('\n');
    // The file is overwritten without being emptied, because programs resolve names meanwhile.
    writeFileSync(this.pathOf('hosts'), `${this.#hostsText}${records}\n`, { flag: 'r+' });
    return hosts.sort((a, b) => b.state.localeCompare(a.state)).map(({ host }) => host);
  }

  startBalancer(hosts: readonly string[]): void {
    const lines = [
      'defaults',
      'timeout connect 1s',
      'timeout client 1h',
      'timeout server 1h',
      'option redispatch 1',
      'listen corral',
      'bind :8181',
      'option httpchk GET /health/live',
      ...hosts.map((host) => `server ${host} ${host}:8181 check check-ssl verify none`),
    ];
    writeFileSync(this.pathOf('haproxy.cfg'), `${lines.join('\n')}\n`);
    this.start('exec haproxy -n 500 -f haproxy.cfg');
  }

  async close(): Promise<void> {
    for (const each of this.#processes) each.signal('SIGTERM');
    await Promise.all(this.#processes.map((each) => each.ended(40_000)));
    await this.network.close();
  }
}
