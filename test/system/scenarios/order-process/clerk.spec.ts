import { expect, it } from '@jest/globals';
import { StateMachine } from '@corral/recipes';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';

scenario('the process of an order', 'order-process/clerk', (stage) => {
  it('takes each step once, though clerks compete and one dies', async () => {
    const orders = Array.from({ length: 60 }, (_, at) => `order-${at}`);
    const clerks = Array.from({ length: 4 }, () => stage.start(...orders));
    await until(
      'the first steps',
      () => Promise.resolve(clerks.map(({ lines }) => lines.length)),
      (counts) => Math.max(...counts) > 5,
    );
    await clerks[0]?.stop('SIGKILL');
    await Promise.all(clerks.map((clerk) => clerk.ended()));

    const steps = clerks.flatMap(({ lines }) => lines);
    expect(new Set(steps).size).toBe(steps.length);
    for (const order of orders) {
      const machine = new StateMachine(stage.client, `/orders/${order}`, {
        initial: 'new',
        transition: () => undefined,
      });
      expect((await machine.history()).map(({ event }) => event)).toEqual(['pack', 'ship']);
    }
  });
});
