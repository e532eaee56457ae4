import type { Scope } from '@corral/live-config';
import { limits } from '@corral/live-config/internal';
import type { Arrival, SessionlessSubscribers } from '@corral/serving';
import type { Ensemble } from '../../../core/ensemble/ensemble.js';

/** The oldest note is dropped beyond this number, because a process may never return to this platform. */
const NOTES_MAX = 10_000;
const WRITES_PER_BATCH = 100;
/**
 * An older start is not written. A subscriber that has stayed here has lost its record by then, or the rollout has a new controller that
 * measures the soak time anew. One that has moved to another platform may be soaking a later release, which must not be set back.
 */
const AGE_MS_MAX = 2 * limits.presenceMs;

interface Note {
  readonly scope: Scope;
  readonly arrival: Arrival;
  readonly atMs: number;
  isWritten: boolean;
}

/**
 * Remembers the subscribers that started while this platform had no ensemble. A process without an incarnation shows that it is new only by
 * naming no revision in its first request. If that request could not be recorded, the process would inherit the soak time of its
 * predecessor. Its next request here therefore counts as the start. That request may also go to another platform, so the soak time in its
 * record is restarted as soon as the ensemble is back.
 */
export class MissedStarts {
  readonly #notes = new Map<string, Note>();
  readonly #ensemble: Ensemble;
  readonly #hosted: SessionlessSubscribers;

  constructor(ensemble: Ensemble, hosted: SessionlessSubscribers) {
    this.#ensemble = ensemble;
    this.#hosted = hosted;
    ensemble.onConnection(() => void this.#writeAll());
  }

  has(scope: Scope, subscriber: Arrival): boolean {
    return this.#notes.size > 0 && this.#notes.has(keyOf(scope, subscriber));
  }

  note(scope: Scope, arrival: Arrival): void {
    this.#notes.set(keyOf(scope, arrival), { scope, arrival, atMs: this.#ensemble.clock.nowMs(), isWritten: false });
    if (this.#notes.size > NOTES_MAX) this.#notes.delete(this.#notes.keys().next().value!);
  }

  forget(scope: Scope, subscriber: Arrival): void {
    if (this.#notes.size > 0) this.#notes.delete(keyOf(scope, subscriber));
  }

  async #writeAll(): Promise<void> {
    const notes = [...this.#notes.values()];
    while (notes.length > 0 && this.#ensemble.isConnected) {
      // A write that fails is tried again with the next connection.
      await Promise.allSettled(notes.splice(0, WRITES_PER_BATCH).map((note) => this.#write(note)));
    }
  }

  async #write(note: Note): Promise<void> {
    if (note.isWritten || this.#ensemble.clock.nowMs() - note.atMs > AGE_MS_MAX) return;
    await this.#hosted.restartSoak(note.scope, note.arrival);
    note.isWritten = true;
  }
}

function keyOf({ application, namespace }: Scope, { instanceId, owner, profiles }: Arrival): string {
  return JSON.stringify([namespace, application, profiles, instanceId, owner]);
}
