/** Groups move from Patroni and from Sentinel to Corral's agents while they take writes, as docs/integrations/database-migration.md describes. */
import { Client } from '@corral/client';
import { Failover } from '@corral/failover';
import { afterEach, expect, it } from '@jest/globals';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { CORRAL } from './harness/cluster.js';
import { production15, redis } from './harness/databases.js';
import { sql } from './harness/debian-server.js';
import { type Deployment, GROUP } from './harness/group.js';
import { type Host, startEnsemble } from './harness/host.js';
import { Patroni } from './harness/patroni.js';
import { Daemon, run } from './harness/processes.js';
import { startSentinel } from './harness/sentinel.js';

const program = process.env['CORRAL_PATRONI'] ?? '/usr/bin/patroni';
const needsPatroni = (): string | undefined => (existsSync(program) ? undefined : `${program} is missing`);

const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of cleanUps.splice(0).reverse()) await step();
});

const flagsOf = ({ database, directory }: Host): string[] => [
  '--driver',
  database.name,
  '--config',
  join(directory, 'agent.yaml'),
];

function writeAgentFile({ directory, database, id, port }: Host, section: object): void {
  const config = { id, address: `127.0.0.1:${port}`, sessionTimeoutMs: 8000, [database.name]: section };
  writeFileSync(join(directory, 'agent.yaml'), JSON.stringify(config));
}

const check = (host: Host): Promise<string> => run([...CORRAL, 'failover', 'check', ...flagsOf(host)]);

/** Starts the agents, and resolves when the group is ready. No write may fail meanwhile, and the primary must keep running. */
async function adopt({ hosts, writer }: Deployment, primary: Host, servers: string): Promise<Failover> {
  const [failures, [pid]] = [writer.errors.get(primary.port), primary.databasePids];
  const client = await Client.connect({ connect: servers, logger: () => undefined });
  const failover = new Failover(client);
  cleanUps.push(() => client.close());
  for (const host of [primary, ...hosts.filter((each) => each !== primary)]) {
    const agent = new Daemon(
      [...CORRAL, 'failover', 'run', GROUP, ...flagsOf(host), '--server', servers],
      join(host.directory, 'corral.log'),
    );
    cleanUps.push(() => agent.stop('SIGKILL'));
    agent.start();
    await until('the primary is adopted', () => failover.activeOf(GROUP), Boolean);
  }
  await until(
    'the group is ready',
    () => failover.status(GROUP),
    ({ readiness }) => readiness?.state === 'ready',
  );
  expect([writer.errors.get(primary.port), primary.databasePids[0]]).toEqual([failures, pid]);
  return failover;
}

async function expectSwitchover({ writer }: Deployment, primary: Host, failover: Failover): Promise<void> {
  await failover.switchover(GROUP, { timeoutMs: 60_000 });
  const { port } = await writer.progress((other) => other !== primary.port);
  expect(await writer.missingAt(port)).toEqual([]);
  await until(
    'the group is ready again',
    () => failover.status(GROUP),
    ({ readiness }) => readiness?.state === 'ready',
  );
}

describeWith('a group of Patroni', [production15.whyMissing, needsPatroni], () => {
  it('moves without a failed write, and is told of the slots that are left', async () => {
    const patroni = await Patroni.start({ database: production15, hasPaths: false, program, synchronousMode: true });
    cleanUps.push(() => patroni.stop());
    const { healthPorts, hosts } = patroni;
    const primary = await patroni.healthy();
    const standby = hosts.find((host) => host !== primary)!;
    const urlOf = (host: Host, path: string): string => `http://127.0.0.1:${healthPorts.get(host)}${path}`;
    // Patroni has adopted a running primary, so some of its settings would rightly be reported as waiting for a restart.
    expect((await fetch(urlOf(primary, '/restart'), { method: 'POST', body: '{}' })).status).toBe(200);
    expect(await patroni.healthy()).toBe(primary);
    await patroni.writer.progress((port) => port === primary.port);
    await fetch(urlOf(primary, '/config'), { method: 'PATCH', body: JSON.stringify({ pause: true }) });
    for (const host of hosts) {
      await until(
        'Patroni is paused',
        async () => (await fetch(urlOf(host, '/patroni'))).text(),
        (text) => text.includes('"pause": true'),
      );
    }
    for (const host of hosts) await host.agent.stop('SIGTERM');
    // Patroni 4 keeps such a slot for each member by itself.
    await sql(standby, "select pg_create_physical_replication_slot('former_member', true)");

    for (const host of hosts) writeAgentFile(host, host.database.prepare(host.directory, host.port));
    expect(await check(standby)).toContain("pg_drop_replication_slot('former_member')");
    const failover = await adopt(patroni, primary, patroni.servers);
    const warnings = async (): Promise<string> => (await failover.status(GROUP)).readiness?.warnings.join() ?? '';
    expect(await warnings()).toContain(`${standby.id}: nothing uses the slot former_member`);
    expect(await warnings()).not.toMatch(/it runs with|after a restart/);
    for (const host of hosts.filter((each) => each !== primary)) {
      await sql(
        host,
        "select pg_drop_replication_slot(slot_name) from pg_replication_slots where not active and slot_name !~ '^corral_'",
      );
    }
    await until('no slot is left', warnings, (text) => !text.includes('nothing uses'));
    await expectSwitchover(patroni, primary, failover);
  });
});

describeWith('a group of Sentinel', [redis.whyMissing], () => {
  it('is refused while a Sentinel runs, and then moves without a failed write', async () => {
    const ensemble = await startEnsemble();
    cleanUps.push(() => ensemble.stop());
    const sentinel = await startSentinel(5000);
    cleanUps.push(() => sentinel.stop());
    const primary = await sentinel.healthy();
    for (const host of sentinel.hosts) writeAgentFile(host, { stateFile: 'state.json', passwordFile: 'password' });
    await expect(check(primary)).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringContaining('a Sentinel at 127.0.0.1'),
    });

    for (const host of sentinel.hosts) await host.agent.stop('SIGTERM');
    for (const host of sentinel.hosts) await check(host);
    const failover = await adopt(sentinel, primary, ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join());
    await expectSwitchover(sentinel, primary, failover);
  });
});
