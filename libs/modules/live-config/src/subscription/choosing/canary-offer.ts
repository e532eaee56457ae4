import type { HostClock } from '@corral/timing';
import type { InstanceIdentity } from '../../records/rollout-spec.js';
import { seesCandidate } from '../../records/select.js';
import type { CurrentReleases } from './release-loader.js';

/** A start waits this long to be chosen. The controller decides once a second, and by default a local copy is used after three seconds. */
const WAIT_MS = 2500;

export interface CanaryOfferInputs {
  readonly application: string;
  readonly identity: InstanceIdentity;
  readonly clock: HostClock;
  /** Makes the subscriber known, without a release. */
  readonly announce: () => void;
  readonly onOver: () => void;
}

/** Holds back the start of a subscriber for a moment while a rollout looks for a canary among new processes. See `seatStarters`. */
export class CanaryOffer {
  readonly #in: CanaryOfferInputs;
  #hasDecided = false;
  #cancelTimer: (() => void) | undefined;

  constructor(inputs: CanaryOfferInputs) {
    this.#in = inputs;
  }

  get isOpen(): boolean {
    return this.#cancelTimer !== undefined;
  }

  /** Call this with each change of the current releases. Only the first call can open the offer. */
  follow({ defaults, own }: CurrentReleases): void {
    const { announce, application, clock, identity, onOver } = this.#in;
    const isWanted = [defaults, own].some(
      ({ rollout }) =>
        rollout?.state.awaitsStart?.includes(application) === true && !seesCandidate(rollout.state, identity),
    );
    if (!isWanted) this.close();
    else if (!this.#hasDecided) {
      this.#cancelTimer = clock.after(WAIT_MS, () => {
        this.close();
        onOver();
      });
      announce();
    }
    this.#hasDecided = true;
  }

  close(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }
}
