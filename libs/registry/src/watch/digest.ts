import { hash64 } from '@corral/recipes/internal';

/**
 * The digest of a set of instances: the sum of the hashes of its members, so that it is kept current by adding and subtracting, and does
 * not depend on the order in which they came. 64 bits, as two halves.
 */
export class Digest {
  #low = 0;
  #high = 0;

  /** An instance has changed. `undefined`: it was not there, or is gone. Hashing the previous one again costs less than keeping its hash. */
  replace(previousJson: string | undefined, json: string | undefined): void {
    if (previousJson !== undefined) {
      const [low, high] = hash64(previousJson);
      this.#add(-low, -high);
    }
    if (json !== undefined) this.#add(...hash64(json));
  }

  #add(low: number, high: number): void {
    this.#low = (this.#low + low) >>> 0;
    this.#high = (this.#high + high) >>> 0;
  }

  toString(): string {
    return hex(this.#high) + hex(this.#low);
  }
}

function hex(half: number): string {
  return half.toString(16).padStart(8, '0');
}
