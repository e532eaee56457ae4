import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../harness/until.js';
import type { Cluster } from './cluster.js';
import type { Host } from './host.js';
import { signalAll } from './processes.js';
import { WAIT_MS_MAX } from './writer.js';

interface Scene {
  readonly cluster: Cluster;
  readonly primary: Host;
  /** One of the two, drawn from the seed. */
  readonly standby: Host;
  readonly random: () => number;
  /** Resolves when another database than the primary acknowledges writes. */
  readonly replaced: () => Promise<unknown>;
}

/** Each resolves when the group has coped. What is still stopped, frozen or cut off is repaired afterwards. */
export const FAULTS = {
  'kill the database': async ({ cluster, primary }) => {
    signalAll(primary.databasePids, 'SIGKILL');
    await cluster.writer.progress();
  },
  'freeze the database': async ({ cluster, primary }) => {
    primary.freeze(primary.databasePids);
    await cluster.writer.progress();
  },
  'kill the agent': async ({ primary, replaced }) => {
    await primary.agent.stop('SIGKILL');
    await replaced();
    await until(
      'the watchdog demotes the old primary',
      () => primary.database.isWritable(primary.port),
      (is) => !is,
    );
  },
  'freeze the agent': async ({ primary, replaced }) => {
    primary.freeze(primary.agentPids);
    await replaced();
    await until(
      'the watchdog demotes the old primary',
      () => primary.database.isWritable(primary.port),
      (is) => !is,
    );
  },
  'kill the host': async ({ primary, replaced }) => {
    await primary.kill();
    await replaced();
  },
  'freeze the host': async ({ primary, replaced }) => {
    primary.freeze(primary.allPids);
    await replaced();
  },
  'stall a replica, then kill the primary': async ({ cluster, primary, replaced, standby }) => {
    standby.freeze(standby.databasePids);
    // Without a new connection, the writes would wait for it in its socket.
    const [path] = cluster.paths.get(primary)!;
    path!.cut();
    path!.mend();
    for (let count = 0; count < 10; count += 1) await cluster.writer.progress();
    await primary.kill();
    standby.thaw();
    await replaced();
  },
  'partition the primary': async ({ cluster, primary, replaced }) => {
    for (const path of cluster.paths.get(primary)!) path.isolate();
    await replaced();
    for (const path of cluster.paths.get(primary)!) path.cut();
  },
  'kill the successor during its promotion': async ({ cluster, primary, random }) => {
    const standbys = cluster.hosts.filter((host) => host !== primary);
    const promoting = new Promise<Host>((resolve) => {
      for (const host of standbys) host.agent.onOutput = (text) => text.includes(' promoting ') && resolve(host);
    });
    await primary.kill();
    const successor = await Promise.race([promoting, delay(WAIT_MS_MAX, undefined, { ref: false })]);
    if (successor === undefined) throw new Error('no standby began a promotion');
    await delay(random() ** 2 * 200);
    await successor.kill();
    primary.start();
    // Redis forgets its position in a restart, so the successor may be needed.
    if (primary.database.name === 'postgres') await cluster.writer.progress();
  },
  "kill the ensemble's leader": async ({ cluster: { ensemble, writer } }) => {
    const leader = await until('a leader', () => ensemble.leader(), Boolean);
    await ensemble.stopMember(leader, 'SIGKILL');
    await until('another leader', () => ensemble.leader(), Boolean);
    await writer.progress();
    await ensemble.startMember(leader);
  },
  'lose the quorum': async ({ cluster }) => {
    const { ensemble, options, writer } = cluster;
    const down = ensemble.ids.slice(0, 2);
    await Promise.all(down.map((id) => ensemble.stopMember(id, 'SIGKILL')));
    try {
      await delay(1.5 * options.sessionTimeoutMs);
      // Only failsafe mode lets the primary outlast its session.
      await writer.progress();
    } finally {
      await Promise.all(down.map((id) => ensemble.startMember(id)));
    }
  },
  'restart everything': async ({ cluster: { ensemble, hosts } }) => {
    await Promise.all([
      ...hosts.map((host) => host.kill()),
      ...ensemble.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')),
    ]);
    for (const host of hosts) host.start();
    await Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
  },
  'stop the agent': async ({ primary, replaced }) => {
    await primary.agent.stop('SIGTERM');
    await replaced();
  },
  'switch over': async ({ cluster, primary, replaced, standby }) => {
    await cluster.switchover(primary, standby);
    await replaced();
  },
} satisfies Record<string, (scene: Scene) => Promise<void>>;

export type FaultName = keyof typeof FAULTS;
export const FAULT_NAMES = Object.keys(FAULTS) as FaultName[];

export interface Outcome {
  /** The ids of the acknowledged writes that the primary lacks. */
  readonly lost: readonly number[];
  readonly outageMs: number;
}

/** Injects a fault and repairs it. @throws unless all three databases then replicate again, with no operator */
export async function survive(cluster: Cluster, name: FaultName, random: () => number): Promise<Outcome> {
  const { hosts, writer } = cluster;
  try {
    const primary = await cluster.healthy();
    await writer.progress();
    await delay(random() * 250);
    const standby = hosts.filter((host) => host !== primary)[Math.floor(random() * 2)]!;
    const sinceMs = performance.now();
    const replaced = () => writer.progress((port) => hosts.some((host) => host !== primary && host.port === port));
    try {
      await FAULTS[name]({ cluster, primary, standby, random, replaced });
    } finally {
      for (const host of hosts) {
        host.thaw();
        for (const path of cluster.paths.get(host)!) path.mend();
        host.start();
      }
    }
    await writer.progress();
    const count = writer.acknowledged.length;
    const lost = await until(
      'the primary can be read',
      async () => writer.missingAt((await cluster.healthy()).port, count),
      () => true,
      WAIT_MS_MAX,
    );
    const isSame = (missing: number[]): boolean => missing.length === lost.length;
    for (const { id, port } of hosts)
      await until(`${id} has every write`, () => writer.missingAt(port, count), isSame, WAIT_MS_MAX);
    return { lost, outageMs: writer.longestGapMs(sinceMs) };
  } catch (cause) {
    throw new Error(`after "${name}": ${String(cause)}\n${cluster.logs()}`, { cause });
  }
}

/** Removes the copies of diverged data, and returns how many there were. */
export function clearDivergedCopies({ hosts }: Cluster): number {
  const copies = hosts.flatMap(({ directory }) =>
    readdirSync(directory).flatMap((name) => (name.includes('.diverged-') ? join(directory, name) : [])),
  );
  for (const copy of copies) rmSync(copy, { recursive: true });
  return copies.length;
}
