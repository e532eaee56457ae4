/** One active at a time, as the candidates themselves see it, and the same answer from the platforms. */
import { FailoverGroup } from '@corral/failover';
import { silentLogger } from '@corral/primitives';
import { describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { TwoPlatforms } from '../support/two-platforms.js';

const GROUP = '/v1/failover/shop-db';

describe('a failover group', () => {
  const two = new TwoPlatforms();

  /** Starts both candidates. `work` has every begin and end of their work, in order. */
  async function startCandidates(stopMs = 0) {
    const work: string[] = [];
    const hosts = [two.stage.cluster.host(), two.stage.cluster.host()] as const;
    for (const [index, host] of hosts.entries()) {
      const id = `db-${index + 1}`;
      const group = new FailoverGroup(two.stage.cluster.client({}, host), 'shop-db', { id, logger: silentLogger });
      void group.run(async ({ signal }) => {
        work.push(`${id} begins`);
        await once(signal, 'abort');
        await host.clock.sleep(stopMs);
        work.push(`${id} ends`);
      });
      await two.stage.sleep(1000);
    }
    return { hosts, work };
  }

  const active = async () => (await two.apis[1].get(GROUP)).body.active?.id as string | undefined;

  it('stops an active that is cut off before the next one begins, and does not fail back', async () => {
    const { hosts, work } = await startCandidates(1000);
    two.stage.cluster.cutOff(hosts[0]);
    await two.stage.sleep(12_000);
    two.stage.cluster.heal(hosts[0]);
    await two.stage.sleep(20_000);
    expect([work, await active()]).toEqual([['db-1 begins', 'db-1 ends', 'db-2 begins'], 'db-2']);
  });

  it('answers a switchover only when the old active has ended', async () => {
    const { work } = await startCandidates(3000);
    const switchover = two.apis[0].send('POST', `${GROUP}/switchover`, {});
    expect(await two.timeOf(switchover)).toBeGreaterThanOrEqual(3000);
    expect((await switchover).body).toMatchObject({ from: 'db-1', to: 'db-2' });
    // The new active learns of its turn from another member than the platform.
    await two.stage.sleep(0);
    expect(work).toEqual(['db-1 begins', 'db-1 ends', 'db-2 begins']);
  });

  it('has no failover while it is paused, and catches up when it is resumed', async () => {
    const { hosts, work } = await startCandidates();
    expect((await two.as('root').send('POST', `${GROUP}/pause`, {})).status).toBeLessThan(300);
    two.stage.cluster.crash(hosts[0]);
    await two.stage.sleep(30_000);
    expect([work, await active()]).toEqual([['db-1 begins'], undefined]);
    await two.as('root').send('POST', `${GROUP}/resume`, {});
    await two.stage.sleep(1000);
    expect([work, await active()]).toEqual([['db-1 begins', 'db-2 begins'], 'db-2']);
  });
});
