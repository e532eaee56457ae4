import { assert } from '@corral/primitives';
import type { Epochs } from './stored-state.js';
import type { Outbox } from './outbox.js';

/** The accepted and the current epoch of this member, in memory and on disk. Both only increase. */
export class ReplicaEpochs {
  readonly #outbox: Outbox;
  #accepted: number;
  #current: number;
  #acceptedStored: number;
  #currentStored: number;
  /** The newest one that another participant is known to have accepted. */
  #acceptedElsewhere = 0;
  /** The highest one that a lost history may have had. It is 0 once this member has synchronized with a leader. */
  #unseen: number;

  constructor(stored: Epochs, outbox: Outbox, unseenEpochMax = 0) {
    this.#unseen = unseenEpochMax;
    this.#outbox = outbox;
    this.#accepted = Math.max(stored.acceptedEpoch, stored.currentEpoch);
    this.#current = stored.currentEpoch;
    this.#acceptedStored = stored.acceptedEpoch;
    this.#currentStored = stored.currentEpoch;
  }

  get accepted(): number {
    return this.#accepted;
  }

  get current(): number {
    return this.#current;
  }

  /** The newest epoch that any participant may have accepted, as far as this one knows. The next epoch is above it. */
  get highestAccepted(): number {
    return Math.max(this.#accepted, this.#acceptedElsewhere, this.#unseen);
  }

  /** Another participant has accepted this epoch, which is above all known ones. */
  acceptedElsewhere(epoch: number): void {
    this.#acceptedElsewhere = epoch;
  }

  accept(epoch: number): void {
    assert(epoch > this.#accepted, 'an accepted epoch is newer than the one before');
    this.#accepted = epoch;
    this.#store();
  }

  /** This member has synchronized with the leader of `epoch`. */
  makeCurrent(epoch: number): void {
    assert(epoch === this.#accepted, 'the current epoch was accepted first');
    this.#unseen = 0;
    if (epoch === this.#current) return;
    assert(epoch > this.#current, 'the current epoch only goes up');
    this.#current = epoch;
    this.#store();
  }

  stored(acceptedEpoch: number, currentEpoch: number): void {
    this.#acceptedStored = Math.max(this.#acceptedStored, acceptedEpoch);
    this.#currentStored = Math.max(this.#currentStored, currentEpoch);
  }

  /** Whether the acceptance of the epoch survives a crash. */
  hasStoredAccepted(epoch: number): boolean {
    return this.#acceptedStored >= epoch;
  }

  hasStoredCurrent(epoch: number): boolean {
    return this.#currentStored >= epoch;
  }

  #store(): void {
    this.#outbox.push({ kind: 'store-epochs', acceptedEpoch: this.#accepted, currentEpoch: this.#current });
  }
}
