import { RateLimiter } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { ConsulPlatform } from '../platform.js';
import type { IgnoredFields } from './ignored-fields.js';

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
