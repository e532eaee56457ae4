import { seeded } from '@corral/client/testing';

/** The world's own random numbers. The product draws from another sequence, so a change to it rarely changes a scenario. */
export class Dice {
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = seeded(seed);
  }

  /** An independent sequence, for one actor. */
  fork(): Dice {
    return new Dice(this.between(0, 2 ** 30));
  }

  /** A whole number; both bounds are possible. */
  between(min: number, max: number): number {
    return min + Math.floor(this.#random() * (max - min + 1));
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.between(0, choices.length - 1)]!;
  }

  /** A choice with the weight 2 is picked twice as often as one with the weight 1, and one with the weight 0 never. */
  weighted<T>(choices: readonly (readonly [weight: number, choice: T])[]): T {
    return this.pick(choices.flatMap(([weight, choice]) => Array.from({ length: weight }, () => choice)));
  }
}
