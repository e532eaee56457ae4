/** Hosts with addresses of their own on one machine: network namespaces that a bridge joins. All of it is gone with its processes. */
import { type ChildProcess, execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Requirement } from '../../../harness/requirements.js';
import { inheritedEnvironment, TestProcess } from '../../../harness/test-process.js';

/** Reserved for tests and documentation (RFC 5737), so it belongs to no real network. */
const NETWORK = '192.0.2';

/** Needs root, and a kernel that lets it make namespaces. */
export const needsNamespaces: Requirement = () => {
  try {
    execFileSync('unshare', ['--net', '--mount', 'ip', 'link', 'add', 'br0', 'type', 'bridge'], { stdio: 'pipe' });
    return undefined;
  } catch {
    return 'network namespaces cannot be made (root, and Debian: apt-get install iproute2 util-linux)';
  }
};

/** One host: a program that runs there sees its address, its name and the names of the others. */
export class VirtualHost {
  readonly #children = new Set<TestProcess>();

  constructor(
    readonly name: string,
    readonly address: string,
    readonly holder: TestProcess,
  ) {}

  /** A command line that runs `command` on this host. */
  commandLine(command: readonly string[]): string[] {
    return ['nsenter', '--target', String(this.holder.pid), '--net', '--mount', '--uts', '--', ...command];
  }

  /** Runs a command to its end; returns what it printed. @throws when it fails */
  execute(command: readonly string[]): string {
    const [program = '', ...args] = this.commandLine(command);
    return execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe', env: inheritedEnvironment() });
  }

  /** Starts a program that goes on running, until the network closes. */
  start(command: readonly string[]): { readonly child: ChildProcess; readonly output: () => string } {
    const [program = '', ...args] = this.commandLine(command);
    const started = new TestProcess(program, args);
    this.#children.add(started);
    return { child: started.child, output: () => started.output };
  }

  /** Kills everything that runs here. */
  async close(): Promise<void> {
    for (const child of [...this.#children, this.holder]) await child.kill();
  }
}

/** The hosts of one test. */
export class VirtualNetwork {
  readonly hosts = new Map<string, VirtualHost>();
  readonly directory = mkdtempSync(join(tmpdir(), 'corral-network-'));
  readonly #bridge: TestProcess;

  private constructor(bridge: TestProcess) {
    this.#bridge = bridge;
  }

  /** A network with these hosts. */
  static async open(names: readonly string[]): Promise<VirtualNetwork> {
    const network = new VirtualNetwork(await hold([]));
    network.#onBridge(['ip', 'link', 'add', 'br0', 'up', 'type', 'bridge']);
    const lines = names.map((name, at) => `${NETWORK}.${at + 1} ${name}\n`);
    const hostsFile = join(network.directory, 'hosts');
    writeFileSync(hostsFile, `127.0.0.1 localhost\n${lines.join('')}`);
    for (const [at, name] of names.entries()) await network.#add(name, at + 1, hostsFile);
    return network;
  }

  host(name: string): VirtualHost {
    const host = this.hosts.get(name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }

  async #add(name: string, number: number, hostsFile: string): Promise<void> {
    const host = new VirtualHost(name, `${NETWORK}.${number}`, await hold(['--mount', '--uts']));
    this.hosts.set(name, host);
    const port = `port${number}`;
    const peer = ['peer', 'name', 'eth0', 'netns', String(host.holder.pid)];
    this.#onBridge(['ip', 'link', 'add', port, 'type', 'veth', ...peer]);
    this.#onBridge(['ip', 'link', 'set', port, 'master', 'br0', 'up']);
    host.execute(['hostname', name]);
    host.execute(['mount', '--bind', hostsFile, '/etc/hosts']);
    host.execute(['ip', 'link', 'set', 'lo', 'up']);
    host.execute(['ip', 'address', 'add', `${host.address}/24`, 'dev', 'eth0']);
    host.execute(['ip', 'link', 'set', 'eth0', 'up']);
  }

  #onBridge(command: readonly string[]): void {
    execFileSync('nsenter', ['--target', String(this.#bridge.pid), '--net', '--', ...command], { stdio: 'pipe' });
  }

  async close(): Promise<void> {
    await Promise.all([...this.hosts.values()].map((host) => host.close()));
    await this.#bridge.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** A process that keeps new namespaces alive; returns when it has them. */
async function hold(namespaces: readonly string[]): Promise<TestProcess> {
  const script = 'echo ready; exec sleep infinity';
  const child = new TestProcess('unshare', ['--net', ...namespaces, 'sh', '-c', script]);
  await child.untilOutput(/ready/);
  return child;
}
