import { Listeners } from '@corral/primitives';
import { Injectable } from '@nestjs/common';

/**
 * `history` means that a release, a rollout, an approval or a failover has changed its record. `log` means that the timeline has new
 * events.
 */
export type TimelineTopic = 'history' | 'log';

/**
 * Tells other features what this platform's observer of the timeline has just seen, so that they need not poll the ensemble. It is ahead of
 * the log, because it neither waits for the recorder's next batch nor depends on the recorder's platform.
 */
@Injectable()
export class TimelineSignals {
  readonly #listeners = new Listeners<[topic: TimelineTopic]>();
  #observer: { readonly isCurrent: boolean } | undefined;

  /** While this is false, changes may go unreported: the timeline is off, or its observer has been interrupted. */
  get isComplete(): boolean {
    return this.#observer?.isCurrent === true;
  }

  attach(observer: { readonly isCurrent: boolean }): void {
    this.#observer = observer;
  }

  /** The returned function removes the listener. */
  on(topic: TimelineTopic, listener: () => void): () => void {
    return this.#listeners.add((changed) => (changed === topic ? listener() : undefined));
  }

  emit(topic: TimelineTopic): void {
    this.#listeners.emit(topic);
  }
}
