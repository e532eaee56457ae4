/**
 * A replica may find out only by running a release that it is bad. If that release stayed current, the next restart would leave no replica
 * to show a new process what else to start on. So a release is on trial until each application has a replica that runs it.
 */
import { needsRestart } from '../records/needs-restart.js';
import type { ReleaseRecord } from '../records/record.js';
import type { Fleet } from '../rollout/groups.js';
import { answerOf, releaseOf } from '../store/subscribers/acknowledgement.js';
import type { Scope } from '../values/names.js';

/** A replica that has not answered within this time is frozen, and must not keep the controller reading. */
const TRIAL_MS_MAX = 900_000;

export type TrialVerdict = 'open' | 'over' | { readonly rejectedBy: string };

export class RejectionTrial {
  /** The first replica of each application that has rejected the release. It counts even if it has left since. */
  readonly #rejecters = new Map<string, string>();
  readonly #accepting = new Set<string>();

  /** `record` is the release that has made the last change, and `offer` is that release, or the withdrawal that has restored it. */
  step(
    scope: Scope,
    { offer, record }: Readonly<Record<'offer' | 'record', ReleaseRecord>>,
    fleet: Fleet,
    wallClockMs: number,
  ): TrialVerdict {
    const undecided = new Set<string>();
    for (const [application, replicas] of fleet) {
      for (const replica of replicas) {
        if (!record.changes.some(({ profile }) => profile === undefined || replica.profiles.includes(profile)))
          continue;
        const answer = answerOf(replica, scope, record.release);
        // A replica that has never started may reject everything, and must not lead Corral back through the whole history.
        if (offer.release !== record.release && releaseOf(scope, replica) === 0) continue;
        // A rejection of the withdrawn release says nothing about the restored one.
        if (answer === 'failed' && releaseOf(scope, replica.failed!) < offer.release) undecided.add(application);
        else if (answer === 'failed' && !needsRestart(replica.failed!.error)) {
          if (!this.#rejecters.has(application)) this.#rejecters.set(application, replica.instanceId);
        } else if (answer === 'lagging') undecided.add(application);
        else this.#accepting.add(application);
      }
    }
    for (const [application, rejectedBy] of this.#rejecters)
      if (!this.#accepting.has(application) && !undecided.has(application)) return { rejectedBy };
    const isOpen = [...undecided].some((application) => !this.#accepting.has(application));
    return isOpen && wallClockMs - offer.createdAtMs < TRIAL_MS_MAX ? 'open' : 'over';
  }
}
