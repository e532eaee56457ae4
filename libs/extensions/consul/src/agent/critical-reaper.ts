import { Registry, type ServiceInstance } from '@corral/registry';
import { allChecks, isSignOfLife, periodMsOf } from '@corral/registry/internal';
import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import { Catalog } from '../catalog/catalog.js';
import { consulStatus, escapeConsulId } from '../consul-fields.js';
import { ConsulPlatform, Ensemble } from '../platform.js';
import type { AgentService } from './agent-index.js';
import { HostEvidence } from './host-evidence.js';

const SWEEP_MS = 5_000;
/** The minimum of `DeregisterCriticalServiceAfter`, as in Consul. */
const AFTER_MS_MIN = 60_000;

/** Returns the shortest `DeregisterCriticalServiceAfter` of the critical ones among `checks`, which is infinite without one. */
function allowanceMsOf({ instance, record }: AgentService, checks = allChecks(instance)): number {
  const critical = record.checks.filter(({ id }) => {
    const result = instance.checkResults?.find(({ name }) => name === escapeConsulId(id));
    return (
      result !== undefined &&
      consulStatus(result.health) === 'critical' &&
      checks.some(({ name }) => name === result.name)
    );
  });
  return Math.max(AFTER_MS_MIN, Math.min(...critical.map(({ deregisterAfterMs }) => deregisterAfterMs ?? Infinity)));
}

const mayBeRemoved = (entry: AgentService): boolean =>
  entry.instance.hostProblem?.state === 'unreachable' || allowanceMsOf(entry) < Infinity;

const longestPeriodMsOf = ({ instance }: AgentService): number => Math.max(0, ...allChecks(instance).map(periodMsOf));

/** An instance is removed either because a check is critical on a living host, or because its host gives no answer for days. */
type Cause = 'critical' | 'silent';

/** These times count only what this platform has seen. */
interface Countdown {
  /** A check has been critical on a living host for this long. */
  criticalMs: number;
  /** Reports of the host's other TTL checks have arrived without a break for this long, while a check was critical. */
  heardMs: number;
  /** The host has given no answer for this long. */
  silentMs: number;
  /** The checks get this much more time to pass again on a living host, because a network fault may have held up their last results. */
  graceMs: number;
}

/**
 * Carries out `DeregisterCriticalServiceAfter`, and cleans up after hosts that never return. Time counts only while the platform sees the
 * ensemble, so an outage removes nothing. Every platform that serves Consul's API does this, since a removal is idempotent.
 */
@Injectable()
export class CriticalReaper implements OnModuleDestroy {
  /** The countdown of each instance, keyed by service and id. */
  readonly #countdowns = new Map<string, Countdown>();
  readonly #stop: () => void;
  @Inject(HostEvidence) private readonly evidence!: HostEvidence;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly catalog: Catalog,
    private readonly platform: ConsulPlatform,
  ) {
    this.#stop = ensemble.clock.background.every(SWEEP_MS, () => this.#sweep());
    catalog.agents.onChange((key, entry) => this.#changed(key, entry));
  }

  onModuleDestroy(): void {
    this.#stop();
  }

  #changed(key: string, entry: AgentService | undefined): void {
    if (entry === undefined) return void this.#countdowns.delete(key);
    if (!this.#countdowns.has(key) && !mayBeRemoved(entry)) return;
    const countdown = this.#countdowns.get(key) ?? {
      criticalMs: -SWEEP_MS,
      heardMs: 0,
      silentMs: -SWEEP_MS,
      graceMs: 0,
    };
    this.#countdowns.set(key, countdown);
    // A recovery or a fault between two sweeps must restart the countdown too.
    if (allowanceMsOf(entry) === Infinity) countdown.criticalMs = -SWEEP_MS;
    if (entry.instance.hostProblem === undefined) countdown.silentMs = -SWEEP_MS;
    else countdown.graceMs = longestPeriodMsOf(entry);
  }

  #sweep(): void {
    for (const [key, countdown] of this.#countdowns) {
      const entry = this.catalog.agents.get(key)!;
      if (!this.ensemble.isConnected) countdown.criticalMs = countdown.silentMs = -SWEEP_MS;
      else if (!mayBeRemoved(entry) && countdown.graceMs <= 0) this.#countdowns.delete(key);
      else if (this.#countCritical(entry, countdown)) void this.#removeCritical(entry, countdown);
      else if (this.#countSilent(entry, countdown)) void this.#remove(entry.instance, 'silent');
    }
  }

  /** Advances the time of `DeregisterCriticalServiceAfter` by one sweep, and returns whether it is over. */
  #countCritical(entry: AgentService, countdown: Countdown): boolean {
    const { instance } = entry;
    const isReached = instance.hostProblem === undefined;
    // A probe that cannot get through says nothing about a process. A missing report does, as long as the host shows signs of life.
    const allowanceMs = allowanceMsOf(
      entry,
      allChecks(instance).filter(({ kind }) => isReached || kind === 'ttl'),
    );
    const isHostAlive = isReached || (allowanceMs < Infinity && this.#hasSignOfLife(entry, allowanceMs / 2));
    const isCounted = isHostAlive && countdown.graceMs <= 0 && allowanceMs < Infinity;
    countdown.graceMs = isHostAlive ? Math.max(0, countdown.graceMs - SWEEP_MS) : longestPeriodMsOf(entry);
    countdown.criticalMs = isCounted ? countdown.criticalMs + SWEEP_MS : -SWEEP_MS;
    const isHeard = countdown.criticalMs > 0 && this.#hasLivingCheck(entry, allowanceMs / 2, 'ttl');
    countdown.heardMs = isHeard ? countdown.heardMs + SWEEP_MS : 0;
    return countdown.criticalMs >= allowanceMs;
  }

  /** Says whether any instance shows that this one's host is alive. */
  #hasSignOfLife(entry: AgentService, periodMsMax: number): boolean {
    const isAnswering = this.catalog.agents
      .onHostOf(entry)
      .some(({ instance }) => this.catalog.isHostAnswering(instance));
    return isAnswering || this.#hasLivingCheck(entry, periodMsMax);
  }

  /** Says whether a check on the instance's host gets through. A check slower than `periodMsMax` would outlast a fault, so it is no proof. */
  #hasLivingCheck(entry: AgentService, periodMsMax: number, kind?: 'ttl'): boolean {
    return this.catalog.agents.onHostOf(entry).some(({ instance }) => {
      const living = this.catalog.resultsOf(instance).filter(isSignOfLife);
      return allChecks(instance).some(
        (check) =>
          check.kind === (kind ?? check.kind) &&
          periodMsOf(check) <= periodMsMax &&
          living.some(({ name }) => name === check.name),
      );
    });
  }

  /**
   * Removes an instance whose time is over, unless its reports may only be held up. A platform can reach a host that cannot reach it, for
   * example while a load balancer is down. So missing reports suffice only if others arrive from that host, or if the process has stopped
   * listening. Otherwise the instance gets the time of an unreachable host.
   */
  async #removeCritical(entry: AgentService, { criticalMs, heardMs }: Countdown): Promise<void> {
    const { instance } = entry;
    const reported = this.catalog.resultsOf(instance).filter(isSignOfLife);
    const observed = allChecks(instance).filter(
      (check) => check.kind !== 'ttl' || reported.some(({ name }) => name === check.name),
    );
    const isProven =
      criticalMs >= Math.min(allowanceMsOf(entry, observed), this.platform.config.consulReconnectTimeoutMs) ||
      heardMs >= allowanceMsOf(entry);
    if (isProven || this.#hasSuccessor(entry) || !(await this.evidence.isListening(entry)))
      await this.#remove(instance, 'critical');
  }

  /** A process that restarts with a new id listens on its predecessor's port, so that port says nothing about the predecessor. */
  #hasSuccessor(entry: AgentService): boolean {
    const { port, service } = entry.instance;
    return this.catalog.agents
      .onHostOf(entry)
      .some(
        ({ instance }) =>
          instance !== entry.instance &&
          instance.service === service &&
          instance.port === port &&
          this.catalog.resultsOf(instance).some(isSignOfLife),
      );
  }

  /** Advances the time of a host's silence by one sweep, and returns whether the host is given up. */
  #countSilent(entry: AgentService, countdown: Countdown): boolean {
    const { checkResults = [], hostProblem } = entry.instance;
    if (hostProblem === undefined || !mayBeRemoved(entry)) return false;
    countdown.silentMs += SWEEP_MS;
    // The stored time lets the days count across restarts of platforms. This platform must still have seen the last minute itself, so that
    // probes had time to correct the record.
    const isLongAgo =
      this.ensemble.clock.wallClockMs() - hostProblem.sinceMs >= this.platform.config.consulReconnectTimeoutMs;
    const isReporting = checkResults.some(({ health }) => consulStatus(health) !== 'critical');
    return isLongAgo && countdown.silentMs >= AFTER_MS_MIN && !isReporting;
  }

  async #remove(instance: ServiceInstance, cause: Cause): Promise<void> {
    const { id, service } = instance;
    try {
      await this.catalog.catchUp();
      if (this.catalog.instance(service, id) !== instance) return;
      if (await this.registry.deregisterStatic(service, id, { signal: this.ensemble.deadline() }))
        this.platform.log.info(
          { service, id },
          cause === 'critical'
            ? 'deregistered instance that stayed critical'
            : 'deregistered instance whose host did not return',
        );
    } catch (err) {
      this.platform.log.warn({ service, id, err }, 'failed to deregister critical instance, will retry');
    }
  }
}
