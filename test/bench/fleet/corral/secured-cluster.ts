/** Three hosts of `corral cluster`, with TLS and the default settings. Each host is one process with a member and a platform. */
import { connectOptionsFromEnvironment } from '@corral/client';
import { sendFourLetterWord } from '@corral/net';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Cluster, killAll, Server, startAll } from '../server.js';
import type { CorralClusterOptions } from './cluster.js';

const HOSTS = ['127.0.0.31', '127.0.0.32', '127.0.0.33'];
const PLATFORM_PORT = 8181;
export const MEMBER_PORT = 2281;

type SecuredClusterOptions = Pick<CorralClusterOptions, 'directory' | 'node' | 'nodeArguments' | 'program'>;

export class SecuredCluster implements Cluster {
  /** The name of each server is its address. */
  readonly servers: readonly Server[];
  readonly members: readonly Server[];
  readonly platforms: readonly Server[];
  /** The environment of the cluster's operator. */
  readonly variables: Readonly<Record<string, string>> = {};

  private constructor(private readonly options: SecuredClusterOptions) {
    const { directory, node, nodeArguments, program } = options;
    this.run('cluster', 'init', directory, '--hosts', HOSTS.join());
    const lines = readFileSync(join(directory, 'env'), 'utf8').matchAll(/^(\w+)='(.*)'$/gm);
    this.variables = Object.fromEntries([...lines].map(([, name, value]) => [name!, value!]));
    this.servers = HOSTS.map((name) => {
      const home = join(directory, 'hosts', name);
      const server: Server = new Server({
        name,
        port: PLATFORM_PORT,
        directory: home,
        program: node,
        programArguments: [...nodeArguments, program, 'serve', home],
        isReady: async () => ['voting member', 'platform at '].every((text) => server.readLog().includes(text)),
      });
      return server;
    });
    this.members = this.platforms = this.servers;
  }

  static async start(options: SecuredClusterOptions): Promise<SecuredCluster> {
    const cluster = new SecuredCluster(options);
    await startAll(cluster.servers).catch(async (error: unknown) => {
      await cluster.stop();
      throw error;
    });
    return cluster;
  }

  /** Runs a command of `corral` as the operator, and returns its output. */
  run(...words: string[]): string {
    const env = { ...process.env, ...this.variables };
    return execFileSync(this.options.node, [this.options.program, ...words], {
      encoding: 'utf8',
      env,
      stdio: 'pipe',
    }).trim();
  }

  async leader(): Promise<Server> {
    const { tls } = connectOptionsFromEnvironment(this.variables);
    for (const server of this.servers) {
      const reply = await sendFourLetterWord(server.name, MEMBER_PORT, 'srvr', tls!());
      if (reply.kind !== 'silent' && reply.text.includes('Mode: leader')) return server;
    }
    throw new Error('the cluster has no leader');
  }

  stop(): Promise<void> {
    return killAll(this.servers);
  }
}
