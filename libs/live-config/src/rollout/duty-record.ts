import type { Ack } from '../layout/ack.js';
import type { Duty, Group } from './groups.js';

interface CanaryDuty extends Duty {
  /** Whether a subscriber with the canary's name has been seen registered in this stage. */
  readonly wasRegistered: boolean;
}

interface Observation {
  readonly isIdle: boolean;
  /** The last time at which the canary was not serving, and why. */
  readonly lapse: { readonly atMs: number; readonly reason: string } | undefined;
}

const DEREGISTERED: Duty = { duty: 'ailing', reason: 'its group is no longer registered' };

const isRegistered = ({ duty, isAssumed }: Duty): boolean => duty !== 'unregistered' && isAssumed !== true;
const nameOf = ({ application }: Group, { instanceId, profiles }: Ack): string =>
  JSON.stringify([application, profiles, instanceId]);

/** Remembers whether the canaries of one stage have been serving. An idle canary cannot reveal a release that fails only on calls. */
export class DutyRecord {
  readonly #observed = new Map<string, Observation>();
  /** The subscribers that have been seen registered, by name, because a release may restart them. */
  readonly #registered = new Set<string>();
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

  /** Call it first in each round, because a member may deregister as soon as it has become a canary. */
  noteRegistrations(groups: readonly Group[]): void {
    for (const group of groups)
      for (const [one, duty] of group.members) if (isRegistered(duty)) this.#registered.add(nameOf(group, one));
  }

  /**
   * Returns the duty of each canary of a group. A group without registered members counts as serving, but not if one of its canaries has
   * been registered, because the release may be what has ended that.
   */
  dutiesOf(group: Group, canaries: readonly Ack[]): [Ack, CanaryDuty][] {
    const wasRegistered = (one: Ack): boolean => this.#registered.has(nameOf(group, one));
    const hadRegistration = canaries.some(wasRegistered);
    return canaries.map((one) => {
      const shown = group.members.get(one)!;
      const duty = shown.isAssumed === true && hadRegistration ? DEREGISTERED : shown;
      return [one, { ...duty, wasRegistered: wasRegistered(one) }];
    });
  }

  /** Call it in each round for each canary. `hasSurvived` means that the canary has run the release for the soak time. */
  note(key: string, { duty, reason = duty, wasRegistered }: CanaryDuty, hasSurvived: boolean, nowMs: number): void {
    const known = this.#observed.get(key);
    this.#observed.set(key, {
      isIdle: hasSurvived && (duty === 'withheld' || (duty === 'unregistered' && !wasRegistered)),
      lapse: duty === 'serving' ? known?.lapse : { atMs: nowMs, reason },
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
