import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DEFAULT_PORT_RANGE, returnPorts, takeFreePorts } from '../../../harness/index.js';
import { type Cluster, killAll, Server, startAll } from '../server.js';

const SERVER_COUNT = 3;
const PROGRAM = fileURLToPath(new URL('server.js', import.meta.url));

/** Three bare Node.js servers. They do not know each other, so the first one stands for the leader. */
export class BareCluster implements Cluster {
  readonly members: readonly Server[];
  readonly platforms: readonly Server[] = [];

  private constructor(readonly servers: readonly Server[]) {
    this.members = servers;
  }

  static async start(node: string, nodeArguments: readonly string[], directory: string): Promise<BareCluster> {
    const ports = await takeFreePorts(DEFAULT_PORT_RANGE, SERVER_COUNT);
    const servers = ports.map(
      (port) =>
        new Server({
          name: `bare server ${port}`,
          port,
          directory: join(directory, String(port)),
          program: node,
          programArguments: [...nodeArguments, PROGRAM, String(port)],
          isReady: async (): Promise<boolean> => (await fetch(`http://127.0.0.1:${port}`)).ok,
        }),
    );
    const cluster = new BareCluster(servers);
    try {
      await startAll(servers);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  leader(): Promise<Server> {
    return Promise.resolve(this.servers[0]!);
  }

  async stop(): Promise<void> {
    await killAll(this.servers);
    returnPorts(this.servers.map(({ port }) => port));
  }
}
