import type { Audit, AuditEvent } from '@corral/primitives';
import { AuditStream, type AuditStreamOptions } from './audit-stream.js';
import { RepeatedFailures } from './repeated-failures.js';

export type AuditLogOptions = AuditStreamOptions;

/**
 * Writes audit events as JSON lines to files that only their owner can read, at least one file a day. `record` never waits for the disk. If
 * the disk accepts no writes for a long time, events are dropped, and the log says how many.
 *
 * Authenticated callers have files of their own, `NAME-authenticated-…`, so that unauthenticated callers cannot push their events out.
 */
export class AuditLog {
  readonly #failures = new RepeatedFailures();
  readonly #authenticated: AuditStream;
  readonly #others: AuditStream;

  constructor(options: AuditLogOptions) {
    this.#authenticated = new AuditStream({ ...options, name: `${options.name}-authenticated` });
    this.#others = new AuditStream(options);
  }

  /** Appends an event with the current time. Most repeated failures of unauthenticated callers are left out. */
  readonly record: Audit = (given) => {
    const event = this.#failures.toRecord(given);
    if (event !== undefined) (isAuthenticated(event) ? this.#authenticated : this.#others).append(event);
  };

  /** Resolves when the events so far are in the files, or could not be written. */
  async idle(): Promise<void> {
    await Promise.all([this.#authenticated.idle(), this.#others.idle()]);
  }

  /** Writes the queued events and closes the files. */
  async close(): Promise<void> {
    await Promise.all([this.#authenticated.close(), this.#others.close()]);
  }
}

/** A digest proves nothing: any user and password make one. */
const isAuthenticated = ({ principals }: AuditEvent): boolean =>
  principals.some((principal) => !principal.startsWith('digest:'));
