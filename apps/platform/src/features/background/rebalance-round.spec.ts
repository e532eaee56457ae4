import { expect, it } from '@jest/globals';
import { RebalanceRound } from './rebalancer.js';

/** Runs a whole round. `route` says where a connection that left a platform arrives. */
function simulate(start: number[], route: (from: number, move: number) => number) {
  const counts = [...start];
  const rounds = counts.map(() => new RebalanceRound());
  let moves = 0;
  let lastStep = 0;
  for (let step = 1; step <= 150; step += 1) {
    const reported = [...counts];
    rounds.forEach((round, id) => {
      const peers = new Map(reported.flatMap((count, other) => (other === id ? [] : [[String(other), count]])));
      for (let left = round.step(reported[id]!, peers); left > 0; left -= 1) {
        counts[id]! -= 1;
        counts[route(id, (moves += 1))]! += 1;
        lastStep = step;
      }
    });
  }
  return { counts, moves, lastStep };
}

it.each([[[10_000, 0]], [[300, 0]], [[4_500, 3_000, 1_500, 0]], [[2_000, 2_000, 2_000, 2_000, 0]]])(
  'behind a round-robin balancer, %j ends at most a tenth above the average',
  (start) => {
    const { counts, lastStep } = simulate(start, (_from, move) => move % start.length);
    const average = start.reduce((sum, count) => sum + count) / start.length;
    expect(Math.max(...counts)).toBeLessThanOrEqual(average * 1.1);
    expect(lastStep).toBeLessThan(60);
  },
);

it('disturbs few callers if they all come back', () => {
  expect(simulate([10_000, 0], (from) => from).moves).toBe(600);
  expect(simulate([120, 0], (from) => from).moves).toBe(240);
});

it.each([[[99, 0]], [[1_050, 950]], [[10_000]]])('leaves %j alone', (start) => {
  expect(simulate(start, () => 0).moves).toBe(0);
});
