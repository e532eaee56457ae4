/** What an administrator does to a production database. Most are followed by a failure of the primary, because only that shows the damage. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { CORRAL } from './cluster.js';
import { quoted, sql } from './debian-server.js';
import { FreezableDisk } from './freezable-disk.js';
import type { Group } from './group.js';
import type { Host } from './host.js';
import { run } from './processes.js';
import { type Fault, type Scene, untilDemoted } from './scene.js';

/** The status may be about 2 s older than the databases. */
const REPORT_AGE_MS_MAX = 2500;
const LOCAL = 'set synchronous_commit = local';

const alterSystem = (host: Host, change: string): Promise<unknown> =>
  sql(host, `alter system ${change}`, 'select pg_reload_conf()');

/** The manager may stop or start the server at the same time, which fails the command. */
const restartByHand = ({ production }: Group, host: Host): Promise<void> =>
  production!
    .server(host)
    .control('restart')
    .catch(() => undefined);

async function finishSegments(host: Host, count: number): Promise<void> {
  for (let done = 0; done < count; done += 1)
    await sql(host, LOCAL, 'insert into reports values (1)', 'select pg_switch_wal()');
}

/** The standbys lose the primary shortly before it dies, so a commit that does not wait for them is lost. */
async function killPrimary({ askReadiness, group, replaced }: Scene): Promise<void> {
  await delay(REPORT_AGE_MS_MAX);
  await askReadiness();
  const { port } = await group.writer.progress();
  const primary = group.hosts.find((host) => host.port === port)!;
  const [path] = group.paths.get(primary)!;
  path!.isolate();
  await delay(200);
  await primary.kill();
  path!.cut();
  await replaced(primary);
}

/** Returns the function that replaces the data of the ensemble with this backup. */
async function backUpCorral({ group: { ensemble, home, servers }, onRepair }: Scene): Promise<() => Promise<void>> {
  const directory = mkdtempSync(join(home, 'corral-backup-'));
  onRepair(() => rmSync(directory, { recursive: true }));
  const [backup, restored] = [join(directory, 'backup/'), join(directory, 'restored')];
  await run([...CORRAL, 'backup', backup, '--server', servers]);
  return async () => {
    await run([...CORRAL, 'restore', backup, '--data-dir', restored]);
    await Promise.all(ensemble.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')));
    for (const id of ensemble.ids) {
      rmSync(ensemble.dataDirectory(id), { recursive: true });
      cpSync(restored, ensemble.dataDirectory(id), { recursive: true });
      writeFileSync(join(ensemble.dataDirectory(id), 'myid'), `${id}\n`);
    }
    await Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
  };
}

function impairArchive({ group, onRepair }: Scene, condition: 'slow' | 'failing'): void {
  const { archive } = group.production!;
  archive.set(condition);
  onRepair(() => archive.set('working'));
}

export const ADMINISTRATOR_FAULTS = {
  'reset synchronous_standby_names, then kill the primary': async (scene) => {
    await alterSystem(scene.primary, 'reset synchronous_standby_names');
    await killPrimary(scene);
  },
  'weaken synchronous_commit, then kill the primary': async (scene) => {
    await alterSystem(scene.primary, 'set synchronous_commit = local');
    await killPrimary(scene);
  },
  'raise max_connections on the next primary, then kill it': async (scene) => {
    const { group, primary, standby } = scene;
    const [limit] = await sql(primary, 'show max_connections');
    await alterSystem(standby, `set max_connections = ${Number(limit) + 10}`);
    await restartByHand(group, standby);
    await delay(REPORT_AGE_MS_MAX);
    await group.switchover(await group.healthy(), standby);
    await killPrimary(scene);
  },
  'lower max_connections and restart a standby, then kill the primary': async (scene) => {
    const { group, primary, standby } = scene;
    const [limit] = await sql(primary, 'show max_connections');
    for (const host of group.hosts)
      await alterSystem(host, `set max_connections = ${Math.max(25, Number(limit) - 10)}`);
    await restartByHand(group, standby);
    await killPrimary(scene);
  },
  'reload every server, then stop the agent': async ({ askReadiness, group, primary, replaced }) => {
    await Promise.all(group.production!.servers.map((server) => server.control('reload')));
    await askReadiness();
    await primary.agent.stop('SIGTERM');
    await replaced();
  },
  'promote a standby by hand, then kill the primary': async (scene) => {
    const { group, onRepair, standby } = scene;
    // Clients follow the group's primary. The administrator alone writes to this one.
    group.writer.avoided.add(standby.port);
    onRepair(() => group.writer.avoided.clear());
    await delay(100);
    // The manager may stop the standby at any point.
    await group
      .production!.server(standby)
      .control('promote')
      .then(() => finishSegments(standby, 2))
      .catch(() => undefined);
    await untilDemoted(standby);
    group.writer.avoided.clear();
    await killPrimary(scene);
  },
  'restart the primary by hand': async ({ askReadiness, group, primary }) => {
    await askReadiness();
    await restartByHand(group, primary);
    await group.writer.progress();
  },
  'change the password, then kill the primary': async (scene) => {
    const password = `n:e\\w '${scene.random()}"`;
    await sql(scene.primary, `alter role postgres password ${quoted(password)}`);
    scene.group.usePassword(password);
    await killPrimary(scene);
  },
  'block replay with long queries, then kill the primary': async (scene) => {
    const { group, onRepair, primary } = scene;
    for (const host of group.hosts) if (host !== primary) onRepair(await group.production!.startLongQuery(host));
    await sql(primary, 'truncate reports');
    await killPrimary(scene);
  },
  'slow the archive, then switch over': async (scene) => {
    impairArchive(scene, 'slow');
    await finishSegments(scene.primary, 6);
    await scene.group.switchover(scene.primary, scene.standby);
    await scene.replaced();
  },
  'slow the archive, then kill the primary': async (scene) => {
    impairArchive(scene, 'slow');
    await finishSegments(scene.primary, 8);
    await killPrimary(scene);
  },
  'break the archive, then kill the primary': async (scene) => {
    impairArchive(scene, 'failing');
    await finishSegments(scene.primary, 3);
    await killPrimary(scene);
  },
  "fill the primary's WAL disk": async (scene) => {
    const { askReadiness, group, onRepair, primary } = scene;
    const disk = group.production!.walDisk(primary);
    await askReadiness();
    // The usual cause: segments that are not archived cannot be reused.
    impairArchive(scene, 'failing');
    await disk.fill();
    onRepair(() => disk.free());
    const isFull = await finishSegments(primary, 200).then(
      () => false,
      () => true,
    );
    if (!isFull) throw new Error('the primary still writes to its full disk');
    await group.writer.progress();
  },
  'restore Corral from before a switchover, then kill the primary': async (scene) => {
    const restore = await backUpCorral(scene);
    await scene.group.switchover(scene.primary, scene.standby);
    await scene.replaced();
    await restore();
    await scene.group.healthy();
    await killPrimary(scene);
  },
  'restore Corral from before a failover, and start the former primary first': async (scene) => {
    const { group, primary, replaced } = scene;
    const restore = await backUpCorral(scene);
    await primary.agent.stop('SIGTERM');
    for (let count = 0; count < 10; count += 1) await replaced();
    await Promise.all(group.hosts.map((host) => host.kill()));
    await restore();
    primary.start();
    // This gives the manager time to promote the former primary by mistake.
    await delay(4000);
  },
  "hang the primary's WAL disk": async ({ askReadiness, group, onRepair, primary, replaced }) => {
    const disk = group.production!.walDisk(primary);
    if (!(disk instanceof FreezableDisk)) throw new Error('its disk cannot hang');
    await askReadiness();
    onRepair(() => disk.thaw());
    await disk.freeze();
    await replaced();
  },
  "freeze a standby's replay, then kill the primary": async ({ askReadiness, group, primary, replaced, standby }) => {
    await askReadiness();
    standby.freeze(
      standby.databasePids.filter((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('startup')),
    );
    await group.writer.progress();
    await primary.kill();
    await replaced();
  },
} satisfies Record<string, Fault>;
