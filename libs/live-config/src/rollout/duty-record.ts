import type { Duty } from './groups.js';

interface Observation {
  readonly wasRegistered: boolean;
  readonly isIdle: boolean;
  /** The last time at which the canary was not serving, and why. */
  readonly lapse: { readonly atMs: number; readonly reason: string } | undefined;
}

/** Remembers whether the canaries of one stage have been serving. An idle canary cannot reveal a release that fails only on calls. */
export class DutyRecord {
  readonly #observed = new Map<string, Observation>();
  /** A lapse that may have been that of any canary. */
  #inherited: Observation['lapse'];

  get hasLapse(): boolean {
    return [...this.#observed.values()].some(({ lapse }) => lapse !== undefined);
  }

  /** Notes that an earlier controller has seen a lapse. Which canary had it, and when, is unknown, so the worst is assumed. */
  inheritLapse(nowMs: number): void {
    this.#inherited = { atMs: nowMs, reason: 'a canary had a lapse before this controller took over' };
  }

  get hasIdle(): boolean {
    return [...this.#observed.values()].some(({ isIdle }) => isIdle);
  }

  /** Call it in each round for each canary. `hasSurvived` means that the canary has run the release for the soak time. */
  note(key: string, { duty, isAssumed = false, reason = duty }: Duty, hasSurvived: boolean, nowMs: number): void {
    const known = this.#observed.get(key);
    const wasRegistered = known?.wasRegistered === true || (duty !== 'unregistered' && !isAssumed);
    // The release may be what has ended the group's last registration, so the assumption holds only for a group that never had one.
    const isDisproved = isAssumed && (wasRegistered || known?.lapse !== undefined);
    const lapse = { atMs: nowMs, reason: isDisproved ? 'its group is no longer registered' : reason };
    this.#observed.set(key, {
      wasRegistered,
      isIdle: hasSurvived && (duty === 'withheld' || (duty === 'unregistered' && !wasRegistered)),
      lapse: duty === 'serving' && !isDisproved ? known?.lapse : lapse,
    });
  }

  /** Whether the canary is withheld from calls or was never seen registered. The release is then an unlikely cause, so another may try it. */
  isIdle(key: string): boolean {
    return this.#observed.get(key)?.isIdle === true;
  }

  /** Returns why the canary was not serving, or `undefined` if it has been serving in every round since `sinceMs`. */
  whyNotServing(key: string, sinceMs: number): string | undefined {
    const lapse = this.#observed.get(key)?.lapse ?? this.#inherited;
    return lapse !== undefined && lapse.atMs >= sinceMs ? lapse.reason : undefined;
  }
}
