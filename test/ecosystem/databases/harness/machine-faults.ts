/** Failures of processes, hosts and networks, for any database. */
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../harness/until.js';
import type { Cluster } from './cluster.js';
import type { Host } from './host.js';
import { signalAll } from './processes.js';
import { type Fault, untilDemoted } from './scene.js';

export const MACHINE_FAULTS = {
  'kill the database': async ({ askReadiness, group, primary }) => {
    await askReadiness();
    signalAll(primary.databasePids, 'SIGKILL');
    await group.writer.progress();
  },
  'freeze the database': async ({ askReadiness, group, primary }) => {
    await askReadiness();
    primary.freeze(primary.databasePids);
    await group.writer.progress();
  },
  'kill the agent': async ({ askReadiness, group, primary, replaced }) => {
    await askReadiness();
    await primary.agent.stop('SIGKILL');
    await replaced();
    if (group.hasWatchdog) await untilDemoted(primary);
  },
  'freeze the agent': async ({ askReadiness, group, primary, replaced }) => {
    await askReadiness();
    primary.freeze(primary.agentPids);
    await replaced();
    if (group.hasWatchdog) await untilDemoted(primary);
  },
  'kill the host': async ({ askReadiness, primary, replaced }) => {
    await askReadiness();
    await primary.kill();
    await replaced();
  },
  'freeze the host': async ({ askReadiness, primary, replaced }) => {
    await askReadiness();
    primary.freeze(primary.allPids);
    await replaced();
  },
  'stall a replica, then kill the primary': async ({ group, primary, replaced, standby }) => {
    standby.freeze(standby.databasePids);
    // The connection is broken, because the writes would otherwise wait for the standby in its socket.
    const [path] = group.paths.get(primary)!;
    path!.cut();
    path!.mend();
    for (let count = 0; count < 10; count += 1) await group.writer.progress();
    await primary.kill();
    standby.thaw();
    await replaced();
  },
  'partition the primary': async ({ askReadiness, group, primary, replaced }) => {
    await askReadiness();
    for (const path of group.paths.get(primary)!) path.isolate();
    await replaced();
    for (const path of group.paths.get(primary)!) path.cut();
  },
  'kill the successor during its promotion': async ({ group, primary, random }) => {
    const standbys = group.hosts.filter((host) => host !== primary);
    const promoting = new Promise<Host>((resolve) => {
      for (const host of standbys) host.agent.onOutput = (text) => text.includes(group.promotionText) && resolve(host);
    });
    await primary.kill();
    const successor = await Promise.race([promoting, delay(group.waitMsMax, undefined, { ref: false })]);
    if (successor === undefined) throw new Error('no standby began a promotion');
    await delay(random() ** 2 * 200);
    await successor.kill();
    primary.start();
    // Redis forgets its position in a restart, so the successor may be needed.
    if (primary.database.name === 'postgres') await group.writer.progress();
  },
  "kill the ensemble's leader": async ({ group: { ensemble, writer } }) => {
    const leader = await until('a leader', () => ensemble.leader(), Boolean);
    await ensemble.stopMember(leader, 'SIGKILL');
    await until('another leader', () => ensemble.leader(), Boolean);
    await writer.progress();
    await ensemble.startMember(leader);
  },
  'lose the quorum': async ({ group }) => {
    const { ensemble, sessionTimeoutMs, writer } = group;
    const down = ensemble.ids.slice(0, 2);
    await Promise.all(down.map((id) => ensemble.stopMember(id, 'SIGKILL')));
    try {
      await delay(1.5 * sessionTimeoutMs);
      // Only failsafe mode lets the primary outlast its session.
      await writer.progress();
    } finally {
      await Promise.all(down.map((id) => ensemble.startMember(id)));
    }
  },
  'restart everything': async ({ group: { ensemble, hosts } }) => {
    await Promise.all([
      ...hosts.map((host) => host.kill()),
      ...ensemble.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')),
    ]);
    for (const host of hosts) host.start();
    await Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
  },
  'stop the agent': async ({ askReadiness, primary, replaced }) => {
    await askReadiness();
    await primary.agent.stop('SIGTERM');
    await replaced();
  },
  'switch over': async ({ group, primary, replaced, standby }) => {
    await group.switchover(primary, standby);
    await replaced();
  },
  'cut the replication links': async ({ askReadiness, group, primary, replaced }) => {
    await askReadiness();
    const [path] = group.paths.get(primary)!;
    path!.isolate();
    if (primary.database.name === 'redis') {
      // Redis answers writes without its replicas, so only an operator may give those writes up.
      await delay(3 * group.sessionTimeoutMs);
      const isOnlyWritable = async (expected: Host | undefined): Promise<boolean> => {
        const writable = await Promise.all(group.hosts.map(({ database, port }) => database.isWritable(port)));
        return group.hosts.every((host, at) => writable[at] === (host === expected));
      };
      if (!(await isOnlyWritable(primary))) throw new Error('a primary that answered writes was replaced');
      await primary.agent.stop('SIGTERM');
      await delay(group.sessionTimeoutMs);
      if (!(await isOnlyWritable(undefined))) throw new Error('a replica that lacks answered writes was promoted');
      await (group as Cluster).command('switch', '--force', '--accept-data-loss');
    }
    await replaced();
    path!.cut();
  },
  'restart every agent': async ({ group, primary }) => {
    const { restartSignal, writer } = group;
    const [failures, [pid]] = [writer.errors.get(primary.port), primary.databasePids];
    for (const host of group.hosts) {
      await host.agent.stop(restartSignal);
      await writer.progress();
      host.start();
      await group.healthy();
    }
    if (primary.databasePids[0] !== pid || (await group.healthy()) !== primary)
      throw new Error('the primary was restarted or replaced');
    if (writer.errors.get(primary.port) !== failures) throw new Error('a write has failed');
  },
} satisfies Record<string, Fault>;
