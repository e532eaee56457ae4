/**
 * A node of a cluster that an operator restarts as a whole, one node after the other. When it ends, a supervisor such as systemd starts it again.
 * `node node.js SERVERS NAME`
 */
import { Client, ClientClosedError } from '@corral/client';
import { Group, RollingRestart } from '@corral/recipes';

const [connect = '', name = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });
const nodes = new Group(client, '/cluster/nodes');
const restart = new RollingRestart(client, '/cluster/restart', {
  isHealthy: async (restarted) => {
    const members = await nodes.members();
    return restarted.every((node) => members.has(node));
  },
});

const member = await nodes.join(name);
console.log('works');

async function stop(): Promise<void> {
  await member.close();
  await client.close();
  process.exit();
}

// One of the nodes goes through the others, and another one goes on when it is restarted itself.
try {
  await Promise.all([restart.coordinate(), restart.serve(name, stop)]);
} catch (error) {
  // Both end when `stop` closes the client.
  if (!(error instanceof ClientClosedError)) throw error;
}
