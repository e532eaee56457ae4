import type { Finding } from '../../findings.js';
import type { RedisCli } from './redis-cli.js';

/** A Sentinel names its connections to every server that it watches. It would undo the agent's changes of role, or promote a replica by itself. */
export async function sentinelFindings(cli: RedisCli, signal: AbortSignal): Promise<Finding[]> {
  // Only subscribers are listed, because a Sentinel always subscribes and a server may have thousands of other clients.
  const clients = await cli.lines(['CLIENT', 'LIST', 'TYPE', 'pubsub'], signal);
  const sentinels = clients.filter((line) => / name=sentinel-\w+-pubsub /.test(line));
  if (sentinels.length === 0) return [];
  const hosts = [...new Set(sentinels.map((line) => / addr=(\S+):\d+ /.exec(line)?.[1]))].sort().join(', ');
  const text = `a Sentinel at ${hosts} still watches this server, and would fail over beside the agent; stop it, or run SENTINEL REMOVE there`;
  return [{ kind: 'unready', text }];
}
