import type { PlatformMembership } from '@corral/presence/internal';

/** Fewer failures say nothing about the network of the platform. */
const FAILED_MIN = 3;

/**
 * A platform whose probes mostly fail suspects its own network first, and leaves the verdicts on its instances to the other
 * platforms. It keeps probing, to notice when that is over. If all platforms doubt themselves, the instances are to blame.
 */
export class SelfDoubt {
  readonly #membership: PlatformMembership;
  /** Of the checks that fall to this platform: whether the last probe has failed. */
  readonly #share = new Map<object, boolean>();
  #failedCount = 0;
  #isDoubting = false;
  #judges: readonly string[] = [];

  constructor(membership: PlatformMembership) {
    this.#membership = membership;
  }

  /** The platform that writes the verdicts on an instance. */
  judgeOf(key: string): string | undefined {
    return this.#membership.ownerOf(key, this.#judges);
  }

  /** `hasFailed` is `undefined` if the check no longer falls to this platform. Returns whether the doubt has begun or ended. */
  probed(check: object, hasFailed: boolean | undefined): boolean {
    this.#failedCount += Number(hasFailed === true) - Number(this.#share.get(check) === true);
    if (hasFailed === undefined) this.#share.delete(check);
    else this.#share.set(check, hasFailed);
    const isDoubting = this.#failedCount >= FAILED_MIN && this.#failedCount * 2 > this.#share.size;
    if (isDoubting === this.#isDoubting) return false;
    this.#isDoubting = isDoubting;
    // A report that fails is repeated with the next connection.
    this.#membership.report({ doubtsProbes: isDoubting }).catch(() => undefined);
    return true;
  }

  /** Call it when the platforms, their reports or the doubt have changed. Returns whether the judges have. */
  update(): boolean {
    const membership = this.#membership;
    const isDoubting = (id: string): boolean =>
      id === membership.id
        ? this.#isDoubting
        : (membership.reportOf(id) as { doubtsProbes?: unknown } | undefined)?.doubtsProbes === true;
    const trusted = membership.living.filter((id) => !isDoubting(id));
    const before = this.#judges;
    this.#judges = trusted.length === 0 ? membership.living : trusted;
    return before.join() !== this.#judges.join();
  }
}
