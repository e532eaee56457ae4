import { isProblem } from '@corral/api';
import { RateLimiter } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { ConsulPlatform } from '../platform.js';
import type { Fields } from './fields.js';

/** A caller chooses the names of unknown fields, so only this many of one request are kept. */
const FIELDS_MAX = 16;

/**
 * Consul's clients send many fields that Corral cannot honour. This class collects those of one request, so that the platform can warn of
 * them instead of refusing the request.
 */
export class IgnoredFields {
  /** The reason for ignoring each field, by the field's name. Values are never kept, because they may be secrets. */
  readonly reasons = new Map<string, string>();

  add(name: string, reason: string): void {
    if (this.reasons.size < FIELDS_MAX) this.reasons.set(name, reason);
  }

  /** Notes each of the fields in `reasons` that is set. */
  addPresent(fields: Fields, reasons: Readonly<Record<string, string>>): void {
    for (const [name, reason] of Object.entries(reasons)) if (fields.isSet(name)) this.add(name, reason);
  }

  /** Corral has none of the namespaces and partitions of Consul Enterprise, so everything is in their defaults. */
  addTenancy(fields: Fields): void {
    for (const name of ['Namespace', 'Partition'])
      if ((this.unlessInvalid(name, () => fields.text(name)) ?? 'default') !== 'default')
        this.add(name, 'Corral has only the default one');
  }

  /** Returns what `read` makes of a field. If that finds the field invalid, the field is noted and counts as absent. */
  unlessInvalid<T>(name: string, read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      if (!isProblem(error, 'invalid-input')) throw error;
      this.add(name, error.detail);
      return undefined;
    }
  }
}

const REPEAT_AFTER_S = 3600;
const WARNINGS_AT_ONCE_MAX = 100;

/** Warns of the fields that are accepted without an effect. Some clients register every few seconds, so it limits repeats. */
@Injectable()
export class IgnoredFieldsLog {
  readonly #repeats = new RateLimiter(1 / REPEAT_AFTER_S, 1);
  /** Callers choose the names of services and fields, so the total needs a limit as well. */
  readonly #total = new RateLimiter(1, WARNINGS_AT_ONCE_MAX);

  constructor(
    private readonly clock: HostClock,
    private readonly platform: ConsulPlatform,
  ) {}

  warn(service: string, { reasons }: IgnoredFields): void {
    const nowMs = this.clock.nowMs();
    for (const [field, reason] of reasons)
      if (this.#repeats.take(`${service}/${field}`, nowMs) === 0 && this.#total.take('all', nowMs) === 0)
        this.platform.log.warn({ service, field, reason }, 'ignored field of Consul registration');
  }
}
