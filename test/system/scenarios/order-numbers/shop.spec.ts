import { expect, it } from '@jest/globals';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';

const SHOPS = 3;
const ORDERS = 2000;

scenario('numbers of orders', 'order-numbers/shop', (stage) => {
  it('are given once, though shops crash, start again and stall', async () => {
    const shops = Array.from({ length: SHOPS }, () => stage.start());
    const untilSold = (): Promise<unknown> =>
      until(
        `${ORDERS} orders in every shop`,
        () => Promise.resolve(shops.slice(-SHOPS).map(({ lines }) => lines.length)),
        (counts) => counts.every((count) => count >= ORDERS),
      );
    await untilSold();
    const [first, stalled] = shops;
    stalled?.signal('SIGSTOP');
    await first?.stop('SIGKILL');
    shops.push(...Array.from({ length: SHOPS }, () => stage.start()));
    await untilSold();
    stalled?.signal('SIGCONT');
    await stage.stopPrograms();

    // The last line of a shop that was killed may be cut.
    const orders = shops.flatMap(({ lines }) => lines.slice(0, -1)).map((line) => line.split(' '));
    for (const column of [0, 1]) {
      const ids = orders.map((order) => order[column]);
      expect(new Set(ids).size).toBe(ids.length);
    }
  });
});
