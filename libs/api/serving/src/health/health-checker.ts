import { removeRecord } from '@corral/api/internal';
import { type Client, isConnected, type Timers } from '@corral/client';
import { WorkingTime } from '../presence/clock/working-time.js';
import { isClaim, type Logger, messageOf } from '@corral/primitives';
import type { HealthCheckSpec, Registry, ServiceChange, ServiceInstance, ServiceView } from '@corral/registry';
import {
  CheckDeniedError,
  hasChecks,
  hasHostAnswered,
  hasWatchedHost,
  limits,
  networkProbes,
  PROBE_DEFAULTS,
  type Probes,
  RESULT_AGE_MS_MAX,
  whole,
  withProbeDeadline,
} from '@corral/registry/internal';
import { AllServices } from '../leases/all-services.js';
import { CheckLeases } from './check-leases.js';
import { HostProbes } from './host-probes.js';
import { type Finding, InstanceChecks, type InstanceChecksParts, type ProbeCall } from './instance-checks.js';
import { placesOf } from './reused-addresses.js';
import { Witnesses } from './witnesses.js';

/** A second platform begins to probe after this time without a connection, so that a verdict does not take two timeouts. */
const SLOW_MS = 500;

export interface HealthCheckerOptions {
  /** The probes to use. Default: HTTP, TCP and gRPC over the network. */
  readonly probes?: Partial<Probes>;
  readonly logger?: Logger;
  readonly timers?: Timers;
  /** Returns a number from 0 to 1 (exclusive), which spreads the first checks over time. */
  readonly random?: () => number;
  /** The time between two checks of an instance that sets no interval. Default: 10,000. */
  readonly intervalMs?: number;
  /** The time limit for a check of an instance that sets no timeout. Default: 2,000. */
  readonly timeoutMs?: number;
}

/**
 * Runs the health checks that instances declare. One living platform checks each instance, and another takes over when that platform dies.
 * A changed result is written, and consumers see it as the instance's `health`. A failing instance is marked, not removed.
 */
export class HealthChecker {
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #probes: Probes;
  readonly #logger: Logger;
  readonly #timers: Timers;
  readonly #random: () => number;
  readonly #intervalMs: number;
  readonly #timeoutMs: number;
  readonly #checked = new Map<string, InstanceChecks>();
  readonly #witnesses: Witnesses;
  readonly #claims = new AddressClaims(() => this.#workingMs());
  /** A claim lasts as long as a lease might, so it uses the same kind of clock as leases. The clock starts with the first claim. */
  readonly #time: WorkingTime;
  #checkParts: InstanceChecksParts | undefined;
  #services: AllServices | undefined;
  #cutOffAtMs: number | undefined;
  #stopListening = (): void => undefined;

  /** @throws InvalidInstanceError if an option is invalid */
  constructor(client: Client, registry: Registry, options: HealthCheckerOptions = {}) {
    const { intervalMs = PROBE_DEFAULTS.intervalMs, timeoutMs = PROBE_DEFAULTS.timeoutMs } = options;
    this.#intervalMs = whole('intervalMs', intervalMs, limits.checkIntervalMsMin, limits.checkIntervalMsMax);
    this.#timeoutMs = whole('timeoutMs', timeoutMs, limits.checkTimeoutMsMin, limits.checkTimeoutMsMax);
    this.#client = client;
    this.#registry = registry;
    this.#probes = { ...networkProbes, ...options.probes };
    this.#logger = options.logger ?? (() => undefined);
    this.#timers = options.timers ?? client.lifetime.host.clock;
    this.#witnesses = new Witnesses(registry.membership, this.#timers);
    this.#random = options.random ?? client.lifetime.host.random;
    const isWorking = (): boolean => isConnected(client.state);
    this.#time = new WorkingTime({ timers: this.#timers, isWorking, isBehind: () => false, onTick: () => undefined });
  }

  /** How many instances this platform checks. */
  get size(): number {
    return this.#checked.size;
  }

  /** Begins to check. Starting again has no effect. */
  async start(): Promise<void> {
    if (this.#services !== undefined) return;
    const services = new AllServices(
      this.#registry,
      this.#logger,
      (view, change) => {
        this.#noteClaims(view, change);
        if (change === undefined) this.#reassignChecks(view);
        else this.#changed(view, change);
      },
      { withLanes: true },
    );
    this.#services = services;
    const { membership } = this.#registry;
    const stops = [
      membership.onChange(() => this.#platformsChanged()),
      membership.onReport(() => this.#reportsChanged()),
    ];
    this.#stopListening = () => stops.forEach((stop) => stop());
    this.#witnesses.update();
    await membership.start();
    this.#witnesses.report(0);
  }

  /** Stops checking; other platforms go on. */
  async stop(): Promise<void> {
    if (this.#services === undefined) return;
    this.#stopListening();
    this.#services.close();
    this.#services = undefined;
    for (const key of this.#checked.keys()) this.#forget(key);
    this.#witnesses.stop();
    this.#time.stop();
    this.#checkParts?.leases.close();
    this.#checkParts?.hosts.close();
    this.#checkParts = undefined;
    await this.#registry.membership.stop();
  }

  #workingMs(): number {
    if (this.#services !== undefined) this.#time.start();
    return this.#time.now.workingMs;
  }

  #noteClaims(view: ServiceView, change: ServiceChange | undefined): void {
    for (const instance of change?.added ?? view.instances) {
      if (instance.incarnation !== undefined) this.#claims.registered(instance, view.statOf(instance.id)?.czxid);
    }
  }

  #platformsChanged(): void {
    const nowMs = this.#timers.nowMs();
    if (!this.#registry.membership.isCurrent) return void (this.#cutOffAtMs ??= nowMs);
    // After a long disconnection, probes may have failed for the same reason that made the ensemble unreachable. An election is too short
    // to discard results.
    if (nowMs - (this.#cutOffAtMs ?? nowMs) > RESULT_AGE_MS_MAX)
      for (const checks of this.#checked.values()) checks.discardResults();
    this.#cutOffAtMs = undefined;
    this.#witnesses.update();
    for (const view of this.#services?.views ?? []) this.#reassignChecks(view);
  }

  #reportsChanged(): void {
    const changed = this.#witnesses.update();
    if (changed === 'all') return this.#services?.views.forEach((view) => this.#reassignChecks(view));
    for (const key of changed) {
      const slash = key.indexOf('/');
      const view = this.#services?.get(key.slice(0, slash));
      const instance = view?.isReady === true ? view.instance(key.slice(slash + 1)) : undefined;
      if (instance !== undefined) this.#changed(view!, { added: [], updated: [instance], removed: [] });
    }
  }

  /** Reassigns the checks of a service as platforms come and go. The checks of removed instances have already ended with their removal. */
  #reassignChecks(view: ServiceView): void {
    this.#changed(view, { added: view.instances, updated: [], removed: [] });
  }

  /** Begins and ends checks as instances come and go. */
  #changed(view: ServiceView, { added, updated, removed }: ServiceChange): void {
    for (const id of removed) this.#forget(keyOf(view, id));
    if (!this.#registry.membership.isCurrent) return;
    for (const instances of [added, updated]) for (const instance of instances) this.#consider(view, instance);
    for (const id of view.orphanedHealth) this.#removeResult(view, id);
  }

  /** Checks the instance if it needs a check and is assigned to this platform. */
  #consider(view: ServiceView, instance: ServiceInstance): void {
    const { membership } = this.#registry;
    const { check, checks, preserved } = instance;
    const key = keyOf(view, instance.id);
    const isCheckable = checks !== undefined || (check !== undefined && this.#probes[check.kind] !== undefined);
    const isWanted = preserved !== true && !isClaim(instance) && (isCheckable || hasWatchedHost(instance));
    const isOwn = isWanted && membership.ownerOf(key) === membership.id;
    const isJudge = isWanted && this.#witnesses.judgeOf(key) === membership.id;
    if (isOwn || isJudge) this.#checksOf(key, view, instance).follow(instance, { isOwn, isJudge });
    else this.#forget(key);
    const record = view.healthRecordOf(instance.id);
    if (record === undefined || preserved === true || hasChecks(instance)) return;
    const isAboutHost = hasHostAnswered(instance, record) && record.health === 'unknown';
    // The last result of a check that was removed would stay in force for ever.
    if (!isAboutHost && instance.hostProblem === undefined) this.#removeResult(view, instance.id);
  }

  #removeResult(view: ServiceView, id: string): void {
    const { membership, layout } = this.#registry;
    if (membership.ownerOf(keyOf(view, id)) !== membership.id) return;
    removeRecord(this.#client, layout, { service: view.service, kind: 'health', id }).catch(() => undefined);
  }

  #checksOf(key: string, view: ServiceView, instance: ServiceInstance): InstanceChecks {
    this.#checkParts ??= {
      client: this.#client,
      registry: this.#registry,
      logger: this.#logger,
      timers: this.#timers,
      leases: new CheckLeases(this.#client, this.#timers),
      hosts: new HostProbes(this.#probes.tcp, this.#timers),
      random: this.#random,
      intervalMs: this.#intervalMs,
      probe: (target, check, call) => this.#probes[check.kind] && this.#probe(target, check, call),
      witnesses: this.#witnesses,
    };
    const checks = this.#checked.get(key) ?? new InstanceChecks(view, instance, this.#checkParts);
    this.#checked.set(key, checks);
    return checks;
  }

  #forget(key: string): void {
    this.#checked.get(key)?.stop();
    this.#checked.delete(key);
  }

  async #probe(
    instance: ServiceInstance,
    check: HealthCheckSpec,
    { onSlow, signal: ended }: ProbeCall,
  ): Promise<Finding | undefined> {
    const deadline = { timeoutMs: check.timeoutMs ?? this.#timeoutMs, timers: this.#timers, signal: ended };
    let finding: Finding = { health: 'passing' };
    const onWarning = (reason: string): void => void (finding = { health: 'warning', reason });
    let isReached = false;
    const slow = this.#timers.setTimeout(() => void (isReached || onSlow()), SLOW_MS);
    const onConnect = (): void => void (isReached = true);
    try {
      await withProbeDeadline(deadline, (limit) =>
        this.#probes[check.kind]?.({ instance, check, ...limit, onConnect, onWarning }),
      );
      return this.#claims.isContested(instance) ? undefined : finding;
    } catch (error) {
      const reason = messageOf(error).slice(0, limits.reasonLengthMax);
      return { health: 'failing', reason, isSilence: !isReached && !(error instanceof CheckDeniedError) };
    } finally {
      this.#timers.clearTimeout(slow);
    }
  }
}

function keyOf({ service }: ServiceView, id: string): string {
  return `${service}/${id}`;
}

/** The longest session that an ensemble grants by default. */
const SESSION_TIMEOUT_MS_MAX = 40_000;
const CLAIM_MS_MAX = 600_000;

interface Claim {
  readonly service: string;
  readonly id: string;
  readonly incarnation: string;
  readonly zxid: number | undefined;
  readonly atMs: number;
}

/**
 * The process that has last registered each address and port. An earlier registration there may be of a dead process, so an answer proves
 * nothing about it. If it outlives twice its time to live, it is alive and shares the address.
 */
class AddressClaims {
  /** The oldest first. */
  readonly #claims = new Map<string, Claim>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** `zxid`: the transaction that has created the instance, if that is known. */
  registered(instance: ServiceInstance, zxid: number | undefined): void {
    const { id, incarnation, preserved, service } = instance;
    if (incarnation === undefined || preserved === true) return;
    const atMs = this.#nowMs();
    for (const [place, claim] of this.#claims) {
      if (atMs - claim.atMs < CLAIM_MS_MAX) break;
      this.#claims.delete(place);
    }
    for (const place of placesOf(instance)) {
      if ((this.#claims.get(place)?.zxid ?? 0) > (zxid ?? Infinity)) continue;
      this.#claims.delete(place);
      this.#claims.set(place, { service, id, incarnation, zxid, atMs });
    }
  }

  isContested(instance: ServiceInstance): boolean {
    const { id, incarnation, lease, service } = instance;
    if (incarnation === undefined) return false;
    const doubtMs = Math.min(CLAIM_MS_MAX, 2 * (lease?.ttlMs ?? SESSION_TIMEOUT_MS_MAX));
    return placesOf(instance).some((place) => {
      const claim = this.#claims.get(place);
      // A process that restarts under its id has replaced the one that made the claim.
      if (claim === undefined || (claim.id === id && claim.service === service)) return false;
      return claim.incarnation !== incarnation && this.#nowMs() - claim.atMs < doubtMs;
    });
  }
}
