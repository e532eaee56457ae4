/** Today's libraries continue the recipes, the failover group and the shards that a release's service has begun. */
import { once } from 'node:events';
import { expect, it } from '@jest/globals';
import type { Client } from '@corral/client';
import { Failover, FailoverGroup } from '@corral/failover';
import { Counter, Queue, StateMachine } from '@corral/recipes';
import { ShardGroup, ShardWorker } from '@corral/sharding';
import { until } from '../../harness/until.js';

interface Scene {
  /** The name of the release's service, and of its groups. */
  readonly name: string;
  readonly connected: () => Client;
  /** Resolves when the release's service reports these facts. */
  readonly sees: (expected: object) => Promise<unknown>;
  /** These functions are called in reverse order after the last test. */
  readonly ends: (() => unknown)[];
}

export function coordinationSuite({ connected, ends, name, sees }: Scene): void {
  it("leaves records of recipes that today's library continues", async () => {
    const client = connected();
    expect(await new Counter(client, `/${name}/counter`).add(1)).toBe(8);
    expect((await new Queue(client, `/${name}/queue`).take()).data.toString()).toBe('first');
    const machine = new StateMachine(client, `/${name}/machine`, {
      initial: 0,
      transition: (sum, added: number) => sum + added,
    });
    expect(await machine.send(2)).toBe(7);
  });

  it("shares a failover group and a group of shards with today's library", async () => {
    const client = connected();
    const stop = new AbortController();
    const hold = async ({ signal }: { signal: AbortSignal }) => void (await once(signal, 'abort'));
    const worker = new ShardWorker(client, name, { id: 'new' });
    const running = Promise.allSettled([
      new FailoverGroup(client, name, { id: 'new' }).run(hold, { signal: stop.signal }),
      worker.serve(hold),
    ]);
    ends.push(
      () => running,
      () => stop.abort(),
      () => worker.stop(),
    );
    await sees({ shards: 2 });
    const failover = new Failover(client);
    await until(
      'the new candidate is listed',
      () => failover.status(name),
      ({ candidates }) => candidates.length === 2,
    );
    await failover.switchover(name, { to: 'new', askedBy: 'test' });
    await sees({ isActive: false });
    await failover.switchover(name, { to: 'old', askedBy: 'test' });
    const steps: string[] = [];
    const step = (name: string) => async () => steps.push(name);
    const lifecycle = { promote: step('promote'), demote: step('demote'), follow: step('follow') };
    const serving = new FailoverGroup(client, name, { id: 'stateful', lifecycle }).serve({ signal: stop.signal });
    ends.push(() => (stop.abort(), serving));
    await until(
      'it follows the old candidate',
      () => failover.status(name),
      ({ candidates }) => candidates.some(({ replication }) => replication?.role === 'standby'),
    );
    await failover.switchover(name, { to: 'stateful' });
    await sees({ isActive: false });
    await failover.switchover(name, { to: 'old' });
    expect(steps.join(' ')).toMatch(/follow .*promote demote/);
    await new ShardGroup(client, name).drain('new');
    await sees({ isActive: true, shards: 4 });
  });
}
