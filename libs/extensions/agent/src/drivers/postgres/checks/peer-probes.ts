import type { Peer } from '@corral/failover';
import { addressOf } from '@corral/run';
import { setTimeout as delay } from 'node:timers/promises';
import { limitAfterLookup } from '../../../tools/after-lookup.js';
import type { Connections } from '../server/connections.js';

const INTERVAL_MS = { reachable: 15_000, failing: 2000 };
const PROBE_MS_MAX = 5000;
const FIRST_WAIT_MS = 2000;

interface Probe {
  problem: string | undefined;
  failures: number;
  /** Infinite while one runs. */
  dueAtMs: number;
}

/** Logs in to the other members as a standby would after a failover: `pg_hba.conf` on a standby matters only once it is promoted. */
export class PeerProbes {
  readonly #connections: Connections;
  #probes = new Map<string, Probe>();

  constructor(connections: Connections) {
    this.#connections = connections;
  }

  /** The latest results. It waits briefly for the first one of each member. */
  async problems(peers: readonly Peer[], signal: AbortSignal): Promise<string[]> {
    const serving = peers.filter(({ address, isServing }) => isServing && address !== undefined);
    const firsts: Promise<void>[] = [];
    const probes = serving.map((peer): [string, Probe] => {
      const known = this.#probes.get(peer.id);
      const probe = known ?? { problem: `${peer.id} has not answered a login yet`, failures: 1, dueAtMs: 0 };
      const running = performance.now() >= probe.dueAtMs ? this.#run(peer, probe) : undefined;
      if (known === undefined && running !== undefined) firsts.push(running);
      return [peer.id, probe];
    });
    this.#probes = new Map(probes);
    if (firsts.length > 0)
      await Promise.race([Promise.all(firsts), delay(FIRST_WAIT_MS, undefined, { signal, ref: false })]);
    return probes.flatMap(([, { problem }]) => problem ?? []);
  }

  async #run(peer: Peer, probe: Probe): Promise<void> {
    const connections = this.#connections;
    probe.dueAtMs = Infinity;
    try {
      const address = addressOf(peer);
      const ask = (conninfo: string, sql: string): Promise<string> =>
        limitAfterLookup(address, { timeoutMs: PROBE_MS_MAX }, (limit) =>
          connections.askMember(conninfo, [sql], limit),
        );
      await ask(connections.conninfo(address), 'select');
      await ask(connections.conninfo(address, { replication: 'true' }), 'IDENTIFY_SYSTEM');
      Object.assign(probe, { problem: undefined, failures: 0 });
    } catch (error) {
      probe.failures += 1;
      // A member that is just restarting says so itself.
      if (probe.failures > 1) probe.problem = `it could not replicate from ${peer.id}: ${(error as Error).message}`;
    }
    probe.dueAtMs = performance.now() + INTERVAL_MS[probe.failures === 0 ? 'reachable' : 'failing'];
  }
}
