/** What agents observe in their databases, on the pages of the console. */
import { runFailoverAgent } from '@corral/agent';
import { Client } from '@corral/client';
import { FailoverGroup } from '@corral/failover';
import { silentLogger } from '@corral/primitives';
import { expect, it } from '@jest/globals';
import { FakeDatabase } from '../../../virtual/contract/failover/fake-database.js';
import type { ConsoleStage } from './console-stage.js';

const GROUP = 'ledger-db';
const WARNING = `the slot <b>cdc</b> holds WAL in /var/lib/postgresql/${'long_name_'.repeat(8)}/pg_wal`;

export function failoverSuite(stage: () => ConsoleStage): void {
  it('shows the loss of the only candidate as a failure, with the time in which nothing was active', async () => {
    const { browser, connect } = stage();
    const [lost, next] = [new Client({ connect }).start(), new Client({ connect }).start()];
    const serve = (client: Client): Promise<void> =>
      new Promise((resolve) => {
        const candidate = new FailoverGroup(client, 'reports', { id: 'only', logger: silentLogger });
        candidate.run(() => (resolve(), new Promise(() => undefined))).catch(() => undefined);
      });
    try {
      await serve(lost);
      await lost.close();
      await browser.on('/failover/reports', (page) => page.getByText('No candidate is active').first().waitFor());
      await serve(next);
      await browser.look('/failover/reports', 'failover-gap', async (page) => {
        await page.getByText('it was lost, and started again').first().waitFor();
        await page.getByText(/nothing was active for \d/).waitFor();
      });
    } finally {
      await next.close();
      const cleaner = new Client({ connect }).start();
      await cleaner.deleteRecursive('/failover/reports').finally(() => cleaner.close());
    }
  });

  it('calls the writes of a primary without replicas unprotected, and not blocked', async () => {
    const { browser, connect } = stage();
    const stopping = new AbortController();
    const client = new Client({ connect }).start();
    const databases = [1, 2].map(() => new FakeDatabase(client.lifetime.host.clock, 100n));
    const agents = databases.map((database, index) =>
      runFailoverAgent(client, {
        group: 'cache',
        driver: { ...database.driver, lossMsMax: 10_000 },
        logger: silentLogger,
        signal: stopping.signal,
        candidate: { id: `cache-${index}`, address: `cache-${index}:6379` },
        replication: { synchronousCount: 1 },
        startWatchdog: () => database.watchdog,
      }),
    );
    try {
      await browser.on('/failover/cache', (page) => page.getByText('Ready to fail over', { exact: true }).waitFor());
      for (const database of databases) if (database.isPrimary) database.condition = { acknowledgingCount: 0 };
      await browser.look('/failover/cache', 'failover-unprotected', async (page) => {
        await page.getByText('Writes are unprotected', { exact: true }).waitFor();
        expect(await page.getByText('Commits are blocked').count()).toBe(0);
      });
    } finally {
      stopping.abort();
      await Promise.all(agents);
      await client.deleteRecursive('/failover/cache').finally(() => client.close());
    }
  });

  it('shows whether a database is ready to fail over, and why not', async () => {
    const { browser, connect } = stage();
    const stopping = new AbortController();
    const client = new Client({ connect }).start();
    const databases = ['db-1', 'db-2', 'db-3'].map((id) => ({
      id,
      database: new FakeDatabase(client.lifetime.host.clock, 100n),
    }));
    const agents = databases.map(({ database, id }) =>
      runFailoverAgent(client, {
        group: GROUP,
        driver: database.driver,
        logger: silentLogger,
        signal: stopping.signal,
        candidate: { id, address: `${id}:5432` },
        // With the default, a primary whose commits are blocked is replaced after 15 s, and a busy machine needs longer for these pages.
        replication: { synchronousCount: 1, inspectTimeoutMs: 600_000 },
        startWatchdog: () => database.watchdog,
      }),
    );
    try {
      await browser.on(`/failover/${GROUP}`, (page) => page.getByText('Ready to fail over', { exact: true }).waitFor());
      for (const { database } of databases) {
        database.condition = database.isPrimary
          ? { acknowledgingCount: 0, warnings: [WARNING] }
          : { unready: 'pg_hba.conf lets no other member replicate' };
      }
      await browser.look(`/failover/${GROUP}`, 'failover-not-ready', async (page) => {
        for (const text of ['Commits are blocked', 'Not ready to fail over', WARNING])
          await page.getByText(text).waitFor();
        await page.getByRole('listitem').filter({ hasText: 'pg_hba.conf' }).first().waitFor();
        expect(await page.locator('b', { hasText: 'cdc' }).count()).toBe(0);
      });
      await browser.look('/failover', 'failover-list', async (page) => {
        for (const text of ['Commits are blocked', /^Not ready to fail over: .*pg_hba/, '1 warning'])
          await page.getByText(text).waitFor();
      });
      await browser.on('/', (page) => page.getByText(`${GROUP}: commits are blocked`).waitFor());
    } finally {
      stopping.abort();
      await Promise.all(agents);
      await client.deleteRecursive(`/failover/${GROUP}`).finally(() => client.close());
    }
  });
}
