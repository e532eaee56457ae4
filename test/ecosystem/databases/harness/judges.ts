/** Judges of a production database. They ask its consumers and the servers, never the program that manages them. */
import { readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { sql } from './debian-server.js';
import type { Group } from './group.js';
import { LISTEN_ADDRESSES } from './production.js';

/** The archive, the slots and the subscriber follow the primary asynchronously. */
const CATCH_UP_MS_MAX = 40_000;

export interface Audit {
  /** The ids of the acknowledged writes that a restore of the first base backup lacks. */
  readonly lostInRestore: readonly number[];
  readonly slotsLeftBehind: readonly string[];
  /** What is no longer as the administrator set it up, or why the backup cannot be restored. */
  readonly damage: readonly string[];
}

/** What `look` still finds when the time to catch up is over. */
async function lasting<T>(look: () => Promise<T[]>, pauseMs = 100): Promise<T[]> {
  const endMs = performance.now() + CATCH_UP_MS_MAX;
  for (;;) {
    const isLast = performance.now() > endMs;
    try {
      const found = await look();
      if (found.length === 0 || isLast) return found;
    } catch (error) {
      if (isLast) throw error;
    }
    await delay(pauseMs);
  }
}

/** The ids among the first `count` acknowledged writes that never reach the logical subscriber. */
export const lostAtSubscriber = ({ production, writer }: Group, count: number): Promise<number[]> =>
  lasting(() => writer.missingAt(production!.subscriber.port, count));

/** Requires a primary that takes writes. */
export async function audit(group: Group): Promise<Audit> {
  const { writer } = group;
  const primary = await writer.progress();
  const count = writer.acknowledged.length;
  const [lsn = ''] = await sql(primary, 'select pg_current_wal_flush_lsn()');
  const damage: string[] = [];
  const [lostInRestore, slotsLeftBehind] = await Promise.all([
    restore(group, count).catch((error: unknown) => (damage.push(String(error)), writer.missingIn([], count))),
    lasting(() => slotsBehind(group, lsn), 500),
  ]);
  damage.push(...(await changesToLayout(group)));
  return { lostInRestore, slotsLeftBehind, damage };
}

async function restore(group: Group, count: number): Promise<number[]> {
  const { production, writer } = group;
  const primary = await writer.progress();
  const [segment = ''] = await sql(primary, 'select pg_walfile_name(pg_switch_wal() - 1)');
  await lasting(() => sql(primary, `select from pg_ls_archive_statusdir() where name = '${segment}.ready'`));
  const port = await group.takePort();
  // A new primary may still be archiving what the old one had not.
  return lasting(async () => writer.missingIn(await production!.archive.restore(port), count), 3000);
}

/** A slot that is in use passes every location, at the latest with a checkpoint in a later segment. */
async function slotsBehind({ hosts }: Group, lsn: string): Promise<string[]> {
  const query = `select slot_name from pg_replication_slots where coalesce(confirmed_flush_lsn, restart_lsn, '0/0') < '${lsn}'`;
  const slots = await Promise.all(
    hosts.map(async (host) => (await sql(host, 'checkpoint', query)).map((name) => `${name} on ${host.id}`)),
  );
  return slots.flat();
}

async function changesToLayout({ hosts, production }: Group): Promise<string[]> {
  const changes: string[] = [];
  for (const host of hosts) {
    const { data, tablespace, wal } = production!.server(host);
    const links = readdirSync(join(data, 'pg_tblspc')).map((name) => realpathSync(join(data, 'pg_tblspc', name)));
    const [encrypted] = await sql(
      host,
      'select bool_and(ssl) from pg_stat_ssl join pg_stat_activity using (pid) where client_addr is not null',
    );
    const facts = [
      ['WAL directory', realpathSync(join(data, 'pg_wal')), wal],
      ['tablespace', links.join(), tablespace],
      ['listen_addresses', (await sql(host, 'show listen_addresses')).join(), LISTEN_ADDRESSES],
      ['use of TLS', encrypted, 'true'],
    ];
    for (const [what, seen, expected] of facts)
      if (seen !== expected) changes.push(`the ${what} of ${host.id} is ${seen} instead of ${expected}`);
  }
  return changes;
}
