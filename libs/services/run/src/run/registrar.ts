import { isTransient, type Registration, type RegistryApi } from '@corral/api';
import type { TrafficSource } from '@corral/api/internal';
import type { Logger } from '@corral/primitives';
import type { DrainReport, InstanceActivity, InstanceSpec, InstanceStatus } from '@corral/registry';
import { StatusKeeper } from '@corral/sdk/internal';
import { type HostClock, limitLog, pauseUnlessAborted } from '@corral/timing';

const REASON_LENGTH_MAX = 200;
/** A change of status is awaited for at most this long. During an outage, the end of the session or lease removes the instance. */
const SETTLE_MS_MAX = 5000;

export interface RegistrarParts {
  readonly clock: HostClock;
  readonly registry: Pick<RegistryApi, 'confirmations' | 'register'>;
  readonly instance: InstanceSpec;
  readonly traffic?: TrafficSource | undefined;
  /** Reads the open connections of the program. */
  readonly activity: () => InstanceActivity | undefined;
  readonly firstIncarnation: string;
  /** Returns the incarnation for each later start of the program. */
  readonly newIncarnation: () => string;
  readonly onRegistered?: (() => void) | undefined;
  /** Called if the first registration is denied or invalid. */
  readonly onDenied: (error: unknown) => void;
  readonly logger: Logger;
}

/** Registers each start of the program as an instance of its own. The `StatusKeeper` decides when a status is written. */
export class Registrar {
  readonly #parts: RegistrarParts;
  readonly #onRenewalFailure: (error: unknown) => void;
  readonly #closed = new AbortController();
  readonly #status: StatusKeeper<InstanceStatus | undefined>;
  /** Writes go one after the other, because each needs the registration that the one before has made or ended. */
  #writes: Promise<unknown> = Promise.resolve();
  #isFailing = false;
  /** Aborts when `#wanted` is written, or an attempt has failed. */
  #settled = new AbortController();
  /** Aborts when the present registration ends. */
  #reporting = new AbortController();
  #wanted: InstanceStatus | undefined;
  /** Why the wanted status is not UP. It travels as metadata, which every release stores and passes on. */
  #reason: string | undefined;
  #written: InstanceStatus | undefined;
  #registration: Registration | undefined;
  /** The incarnation of the program's current start. It is absent from a deregistration until the next start is registered. */
  #incarnation: string | undefined;
  #starts = 0;
  /** The incarnation of the last registration. */
  #registered: string | undefined;

  constructor(parts: RegistrarParts) {
    this.#parts = parts;
    this.#onRenewalFailure = limitLog(parts.clock, (error: unknown) =>
      parts.logger('warn', 'failed to renew the registration, will retry', { error }),
    );
    this.#settled.abort();
    this.#status = new StatusKeeper({
      timers: parts.clock,
      signal: this.#closed.signal,
      write: (status, outdated) => {
        const written = this.#writes.then(() => (outdated.aborted ? undefined : this.#attempt(status)));
        this.#writes = written.catch(() => undefined);
        return written;
      },
    });
  }

  /** Whether consumers may know the instance. */
  get isRegistered(): boolean {
    return this.#written !== undefined;
  }

  /** Why the wanted status is not UP, if a reason was given. */
  get reason(): string | undefined {
    return this.#reason;
  }

  /** Sets the wanted status, or deregisters with `undefined`. Resolves when the registry has the change, or seems unreachable. */
  set(status: InstanceStatus | undefined, reason?: string): Promise<void> {
    const reasonBefore = this.#reason;
    this.#reason = reason?.replaceAll('\0', ' ').slice(0, REASON_LENGTH_MAX);
    this.#incarnation = status && (this.#incarnation ?? this.#nextIncarnation());
    if (status !== this.#wanted || this.#reason !== reasonBefore) {
      this.#wanted = status;
      if (this.#settled.signal.aborted) this.#settled = new AbortController();
      this.#status.set(status);
    }
    return pauseUnlessAborted(this.#parts.clock, SETTLE_MS_MAX, this.#settled.signal, this.#closed.signal);
  }

  /** Asks the callers whether they still use the instance. */
  readonly confirmations = async (signal: AbortSignal | undefined): Promise<DrainReport> => {
    if (this.#written !== 'DRAINING' || this.#registration === undefined)
      throw new Error('the registry is unreachable');
    const { id, service } = this.#registration.instance;
    return this.#parts.registry.confirmations({ id, service }, { signal });
  };

  async close(): Promise<void> {
    const removed = this.set(undefined);
    if (this.isRegistered) await removed;
    this.#closed.abort();
    this.#reporting.abort();
    // If the registration still exists, this call only ends its renewal.
    this.#registration?.leave({ signal: this.#closed.signal }).catch(() => undefined);
  }

  #nextIncarnation(): string {
    this.#starts += 1;
    return this.#starts === 1 ? this.#parts.firstIncarnation : this.#parts.newIncarnation();
  }

  async #attempt(status: InstanceStatus | undefined): Promise<void> {
    const { logger, onDenied } = this.#parts;
    const { signal } = this.#closed;
    try {
      await this.#write(status, signal);
      if (status !== this.#written) logger('info', status ? 'registered' : 'deregistered', { status });
      this.#written = status;
      this.#isFailing = false;
    } catch (error) {
      if (signal.aborted) return;
      if (this.#registered === undefined && !isTransient(error)) onDenied(error);
      else if (!this.#isFailing) logger('warn', 'failed to update the registration, will retry', { error });
      this.#isFailing = true;
      throw error;
    } finally {
      if (status === this.#wanted) this.#settled.abort();
    }
  }

  async #write(status: InstanceStatus | undefined, signal: AbortSignal): Promise<void> {
    const { instance, registry, traffic } = this.#parts;
    const incarnation = this.#incarnation;
    if (status !== undefined && incarnation === this.#registered) {
      const { 'corral-reason': old, ...others } = this.#registration?.instance.metadata ?? {};
      const hasReason = (this.#reason ?? old) !== undefined || this.#written === 'DOWN';
      const metadata = { ...others, ...(this.#reason && { 'corral-reason': this.#reason }) };
      return this.#registration?.update({ status, ...(hasReason && { metadata }) }, { signal });
    }
    this.#reporting.abort();
    // The next registration replaces one that has failed to leave.
    await this.#registration?.leave({ signal }).catch((error: unknown) => {
      if (status === undefined) throw error;
    });
    this.#registration = undefined;
    if (status === undefined) return;
    const onError = this.#onRenewalFailure;
    this.#registration = await registry.register({ ...instance, incarnation, status }, { onError, signal, traffic });
    this.#registered = incarnation;
    this.#parts.onRegistered?.();
    this.#report(this.#registration);
  }

  /** Lets an evacuation see when the program is idle. The code for that is loaded when the instance first stops being UP. */
  #report(registration: Registration): void {
    const { activity, clock: timers } = this.#parts;
    const { signal } = (this.#reporting = new AbortController());
    const begin = (): void => {
      if (registration.instance.status === 'UP') return;
      stopListening();
      void import('./await-drain.js').then(({ reportActivity }) =>
        reportActivity({ registration, activity, timers, signal }),
      );
    };
    const stopListening = registration.onChange(begin);
    begin();
  }
}
