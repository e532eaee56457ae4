import type { HostClock } from '@corral/client/internal';
import type { Logger } from '@corral/primitives';
import type { InstanceStatus } from '@corral/registry';
import type { InstanceWriter } from './backend.js';
import { pause } from './waiting.js';

const RETRY_MS = 1000;
/** During an outage, the end of the session or lease removes the instance. */
const SETTLE_MS_MAX = 5000;

export interface RegistrarParts {
  readonly clock: HostClock;
  readonly writer: InstanceWriter;
  readonly isTransient: (error: unknown) => boolean;
  /** Called if the first registration is denied or invalid. */
  readonly onDenied: (error: unknown) => void;
  readonly logger: Logger;
}

/** Brings a registration to the wanted status in the background, so that an outage never holds up the process. */
export class Registrar {
  readonly #parts: RegistrarParts;
  readonly #closed = new AbortController();
  /** Aborts when `#wanted` changes. */
  #changed = new AbortController();
  /** Aborts when `#wanted` is written, or an attempt has failed. */
  #settled = new AbortController();
  #wanted: InstanceStatus | undefined;
  #written: InstanceStatus | undefined;

  constructor(parts: RegistrarParts) {
    this.#parts = parts;
    this.#settled.abort();
    void this.#reconcile();
  }

  /** Whether consumers may know the instance. */
  get isRegistered(): boolean {
    return this.#written !== undefined;
  }

  /** `undefined` deregisters. Resolves when the registry has it, or seems unreachable. */
  set(status: InstanceStatus | undefined): Promise<void> {
    if (status !== this.#wanted) {
      this.#wanted = status;
      if (this.#settled.signal.aborted) this.#settled = new AbortController();
      this.#changed.abort();
    }
    return pause(this.#parts.clock, SETTLE_MS_MAX, this.#settled.signal, this.#closed.signal);
  }

  async close(): Promise<void> {
    const removed = this.set(undefined);
    if (this.isRegistered) await removed;
    this.#closed.abort();
  }

  async #reconcile(): Promise<void> {
    const { isTransient, logger, onDenied, writer } = this.#parts;
    const { signal } = this.#closed;
    let hasRegistered = false;
    let isFailing = false;
    for (;;) {
      await pause(this.#parts.clock, isFailing ? RETRY_MS : (writer.renewMs ?? Infinity), this.#changed.signal, signal);
      if (signal.aborted) return;
      this.#changed = new AbortController();
      const status = this.#wanted;
      try {
        await (status === undefined ? writer.remove(signal) : writer.write(status, signal));
        if (status !== this.#written) logger('info', status ? 'registered' : 'deregistered', { status });
        this.#written = status;
        hasRegistered ||= status !== undefined;
        isFailing = false;
      } catch (error) {
        if (signal.aborted) return;
        if (!hasRegistered && !isTransient(error)) onDenied(error);
        else if (!isFailing) logger('warn', 'failed to update the registration, will retry', { error });
        isFailing = true;
      }
      if (status === this.#wanted) this.#settled.abort();
    }
  }
}
