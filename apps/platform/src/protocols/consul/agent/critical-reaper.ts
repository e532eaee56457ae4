import { Registry, type ServiceInstance } from '@corral/registry';
import { consulStatus, escapeConsulId } from '@corral/registry/internal';
import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../../core/core.tokens.js';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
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

/**
 * Carries out `DeregisterCriticalServiceAfter`. Time counts only while the platform sees the ensemble, so an outage removes nothing.
 * Every platform that serves Consul's API does this, since a removal is idempotent.
 */
@Injectable()
export class CriticalReaper implements OnModuleDestroy {
  /** For how long each instance has been seen critical, by service and id. */
  readonly #criticalMs = new Map<string, number>();
  readonly #stop: () => void;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly catalog: Catalog,
    @Inject(LOG) private readonly log: Logger,
  ) {
    this.#stop = ensemble.clock.background.every(SWEEP_MS, () => this.#sweep());
    // A recovery between two sweeps must start the time again, too.
    catalog.agents.onChange((key, entry) => {
      if (entry === undefined || allowanceMsOf(entry) === Infinity) this.#criticalMs.delete(key);
      else if (!this.#criticalMs.has(key)) this.#criticalMs.set(key, -SWEEP_MS);
    });
  }

  onModuleDestroy(): void {
    this.#stop();
  }

  #sweep(): void {
    for (const [key, beforeMs] of this.#criticalMs) {
      const criticalMs = this.ensemble.isConnected ? beforeMs + SWEEP_MS : -SWEEP_MS;
      this.#criticalMs.set(key, criticalMs);
      const entry = this.catalog.agents.get(key)!;
      if (criticalMs >= allowanceMsOf(entry)) void this.#remove(entry.instance);
    }
  }

  async #remove(instance: ServiceInstance): Promise<void> {
    const { id, service } = instance;
    try {
      await this.catalog.catchUp();
      if (this.catalog.instance(service, id) !== instance) return;
      if (await this.registry.deregisterStatic(service, id, { signal: this.ensemble.deadline() }))
        this.log.info({ service, id }, 'deregistered instance that stayed critical');
    } catch (err) {
      this.log.warn({ service, id, err }, 'failed to deregister critical instance, will retry');
    }
  }
}
