/**
 * Tests the demo's failover pair on any ensemble. Whatever is killed or stopped, no acknowledged order is lost, and a former active takes
 * no order.
 */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { PLACE_ORDER } from '@corral/demo';
import { Failover, type GroupStatus } from '@corral/failover';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunningServer } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { DemoMesh } from './demo-mesh.js';

const TEST_MS_MAX = 240_000;
/** Four Nest applications start at once, and one after each kill. */
const PAIR_MS_MAX = 90_000;
const CUSTOMERS = 4;
const PAIR = ['orders 1', 'orders 2'];

/** Declares the tests. They build on each other: the mesh is started once. */
export function ordersSuite(startServer: () => Promise<RunningServer>): void {
  let server: RunningServer;
  let mesh: DemoMesh;
  let client: Client;
  let failover: Failover;
  let directory: string;
  /** The ids of all orders that a customer was told are placed. */
  const acknowledged: string[] = [];

  const start = (name: string): unknown => mesh.start(name, { DEMO_DIRECTORY: directory });

  beforeAll(async () => {
    server = await startServer();
    directory = mkdtempSync(join(tmpdir(), 'corral-demo-'));
    mesh = new DemoMesh(server.clientPort);
    client = await Client.connect(`127.0.0.1:${server.clientPort}`);
    failover = new Failover(client);
    for (const name of [...PAIR, 'catalog', 'storefront']) start(name);
  }, TEST_MS_MAX);

  afterAll(async () => {
    await mesh.stop();
    await client.close();
    await server.stop();
    rmSync(directory, { recursive: true });
  }, TEST_MS_MAX);

  /** Resolves with the name of the active's process, when the other instance could take over. `former` was the fencing token of an earlier active. */
  async function completePair(former = 0): Promise<string> {
    const { active } = await until(
      'an active and a standby with all orders',
      () => failover.status('orders'),
      ({ active, candidates }: GroupStatus) =>
        (active?.token ?? 0) > former && candidates.filter(({ problem }) => problem === undefined).length === 2,
      PAIR_MS_MAX,
    );
    return active!.id.replace('-', ' ');
  }

  /** Customers buy until `change` is over and the pair has taken more orders. */
  async function whileCustomersBuy(change: () => Promise<unknown>): Promise<void> {
    let isOver = false;
    const customers = Array.from({ length: CUSTOMERS }, async () => {
      while (!isOver) acknowledged.push((await mesh.buy('hat')).id);
    });
    const more = async (): Promise<unknown> => {
      const before = acknowledged.length;
      return until(
        'more orders',
        () => Promise.resolve(acknowledged.length),
        (count) => count >= before + 5 * CUSTOMERS,
      );
    };
    await more();
    await change();
    await more();
    isOver = true;
    await Promise.all(customers);
  }

  async function expectAllOrders(): Promise<void> {
    const { orders } = await mesh.page('orders');
    const counts = new Map<string, number>();
    for (const { id } of orders) counts.set(id, (counts.get(id) ?? 0) + 1);
    expect(acknowledged.filter((id) => counts.get(id) !== 1)).toEqual([]);
  }

  it(
    'loses no order when the active is killed, nor when the next one is',
    async () => {
      for (const _time of [1, 2]) {
        const active = await completePair();
        await whileCustomersBuy(() => mesh.process(active).stop('SIGKILL'));
        await expectAllOrders();
        start(active);
      }
    },
    TEST_MS_MAX,
  );

  it(
    'takes no order at an active that was stopped and replaced',
    async () => {
      const name = await completePair();
      const { active } = await failover.status('orders');
      const [host, port] = active!.address!.split(':');
      const old = connect({ host, port: Number(port) });
      await once(old, 'connect');
      await whileCustomersBuy(async () => {
        mesh.process(name).signal('SIGSTOP');
        await until(
          'another active',
          () => failover.activeOf('orders'),
          (next) => next !== undefined && next.id !== active!.id,
        );
      });
      // The stopped process was the active, and it finds this message when it resumes.
      const message = JSON.stringify({ pattern: PLACE_ORDER, data: { id: 'late', sku: 'hat' }, id: '1' });
      // The TCP transport of NestJS frames a message like this.
      old.write(`${message.length}#${message}`);
      mesh.process(name).signal('SIGCONT');
      const [answer] = (await once(old, 'data')) as [Buffer];
      expect(answer.toString()).toContain('is not active');
      old.destroy();
      await completePair();
      await expectAllOrders();
      expect((await mesh.page('orders')).orders.map(({ id }) => id)).not.toContain('late');
    },
    TEST_MS_MAX,
  );

  it(
    'lets no customer wait for a session timeout in a switchover',
    async () => {
      await completePair();
      await whileCustomersBuy(async () => {
        const { from, to } = await failover.switchover('orders', { askedBy: 'ada' });
        expect(to).not.toBe(from);
      });
      await expectAllOrders();
    },
    TEST_MS_MAX,
  );

  it(
    'has all orders after both instances were killed',
    async () => {
      await completePair();
      const { active } = await failover.status('orders');
      await Promise.all(PAIR.map((name) => mesh.process(name).stop('SIGKILL')));
      for (const name of PAIR) start(name);
      await completePair(active!.token);
      await expectAllOrders();
    },
    TEST_MS_MAX,
  );
}
