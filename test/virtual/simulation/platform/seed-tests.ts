import { expect, it } from '@jest/globals';
import { replayOf, type Simulation } from './command-line.js';

/** Declares one test for each of `count` seeds from `first` on. */
export function itKeepsInvariants(simulation: Simulation, first: number, count: number): void {
  it.each(Array.from({ length: count }, (_, index) => first + index))('hold under the seed %d', async (seed) => {
    const { failure } = await simulation.run(seed);
    expect(failure && `${failure.message}\n  ${replayOf(simulation, seed)}`).toBeUndefined();
  });
}

export function itRepeats({ run }: Simulation, seed: number): void {
  it('are checked on the same history when a seed is repeated', async () => {
    const [once, again] = [await run(seed), await run(seed)];
    expect(once.history.length).toBeGreaterThan(20);
    expect(again.history).toEqual(once.history);
  });
}
