import { Registry, type ServiceInstance } from '@corral/registry';
import { allChecks, consulStatus, escapeConsulId, periodMsOf } from '@corral/registry/internal';
import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../../core/core.tokens.js';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { PlatformConfig } from '../../../core/settings/load-platform-configuration.js';
import { Catalog } from '../catalog/catalog.js';
import type { AgentService } from './agent-index.js';

const SWEEP_MS = 5_000;
/** As in Consul. */
const AFTER_MS_MIN = 60_000;

/** The shortest `DeregisterCriticalServiceAfter` of the critical checks; infinite without one. */
function allowanceMsOf({ instance, record }: AgentService): number {
  const critical = record.checks.filter(({ id }) => {
    const result = instance.checkResults?.find(({ name }) => name === escapeConsulId(id));
    return result !== undefined && consulStatus(result.health) === 'critical';
  });
  return Math.max(AFTER_MS_MIN, Math.min(...critical.map(({ deregisterAfterMs }) => deregisterAfterMs ?? Infinity)));
}

/** An instance is removed either because a check is critical on a host that answers, or because its host gives no answer for days. */
type Cause = 'critical' | 'silent';

function causeOf(entry: AgentService): Cause | undefined {
  const { hostProblem } = entry.instance;
  if (hostProblem?.state === 'unreachable') return 'silent';
  if (allowanceMsOf(entry) === Infinity) return undefined;
  return hostProblem === undefined ? 'critical' : 'silent';
}

interface Countdown {
  readonly cause: Cause;
  /** The cause has lasted for this long, as far as this platform has seen it. */
  seenMs: number;
}

/**
 * Carries out `DeregisterCriticalServiceAfter`, and cleans up after hosts that never return. Time counts only while the platform sees the
 * ensemble, so an outage removes nothing. Every platform that serves Consul's API does this, since a removal is idempotent.
 */
@Injectable()
export class CriticalReaper implements OnModuleDestroy {
  /** These are keyed by service and id. */
  readonly #countdowns = new Map<string, Countdown>();
  /** After a host has returned, its checks get this much more time to pass again, because its process could not report during the fault. */
  readonly #graceMs = new Map<string, number>();
  readonly #stop: () => void;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly catalog: Catalog,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
    @Inject(LOG) private readonly log: Logger,
  ) {
    this.#stop = ensemble.clock.background.every(SWEEP_MS, () => this.#sweep());
    // A recovery between two sweeps must start the time again, too.
    catalog.agents.onChange((key, entry) => {
      const [before, cause] = [this.#countdowns.get(key)?.cause, entry && causeOf(entry)];
      if (entry === undefined) this.#graceMs.delete(key);
      else if (before === 'silent' && cause !== 'silent')
        this.#graceMs.set(key, Math.max(0, ...allChecks(entry.instance).map(periodMsOf)));
      if (cause === undefined) this.#countdowns.delete(key);
      else if (cause !== before) this.#countdowns.set(key, { cause, seenMs: -SWEEP_MS });
    });
  }

  onModuleDestroy(): void {
    this.#stop();
  }

  #sweep(): void {
    const { isConnected } = this.ensemble;
    for (const [key, graceMs] of isConnected ? this.#graceMs : []) {
      if (graceMs > 0) this.#graceMs.set(key, graceMs - SWEEP_MS);
      else this.#graceMs.delete(key);
    }
    for (const [key, countdown] of this.#countdowns) {
      const isCounted = isConnected && (countdown.cause === 'silent' || !this.#graceMs.has(key));
      countdown.seenMs = isCounted ? countdown.seenMs + SWEEP_MS : -SWEEP_MS;
      const entry = this.catalog.agents.get(key)!;
      if (this.#isDue(entry, countdown)) void this.#remove(entry.instance, countdown.cause);
    }
  }

  #isDue(entry: AgentService, { cause, seenMs }: Countdown): boolean {
    if (cause === 'critical') return seenMs >= allowanceMsOf(entry);
    const { checkResults = [], hostProblem } = entry.instance;
    // The stored time lets the days count across restarts of platforms. The last minute must be seen, in which probes could correct it.
    const silentMs = this.ensemble.clock.wallClockMs() - hostProblem!.sinceMs;
    const isReporting = checkResults.some(({ health }) => consulStatus(health) !== 'critical');
    return silentMs >= this.config.consulReconnectTimeoutMs && seenMs >= AFTER_MS_MIN && !isReporting;
  }

  async #remove(instance: ServiceInstance, cause: Cause): Promise<void> {
    const { id, service } = instance;
    try {
      await this.catalog.catchUp();
      if (this.catalog.instance(service, id) !== instance) return;
      if (await this.registry.deregisterStatic(service, id, { signal: this.ensemble.deadline() }))
        this.log.info(
          { service, id },
          cause === 'critical'
            ? 'deregistered instance that stayed critical'
            : 'deregistered instance whose host did not return',
        );
    } catch (err) {
      this.log.warn({ service, id, err }, 'failed to deregister critical instance, will retry');
    }
  }
}
