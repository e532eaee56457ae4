import { TestEnsemble } from '@corral/client/testing';
import { expect, it } from '@jest/globals';
import { BytesInFlight } from './bytes-in-flight.js';

const MIB = 1024 * 1024;

it('lets large answers leave in turn, and stops waiting for a process that does not read', async () => {
  const ensemble = new TestEnsemble({}, { memberCount: 1 });
  const inFlight = new BytesInFlight(ensemble.host().clock);
  const sent: (() => void)[] = [];
  const order: number[] = [];
  for (let link = 0; link < 5; link += 1) {
    const answer = (): void => {
      if (!inFlight.admits(answer)) return;
      order.push(link);
      sent.push(inFlight.add(20 * MIB));
    };
    answer();
  }
  expect(order).toEqual([0, 1]);
  sent[1]!();
  sent[1]!();
  expect(order).toEqual([0, 1, 2]);
  await ensemble.pass(2100);
  expect(order).toEqual([0, 1, 2, 3, 4]);
});
