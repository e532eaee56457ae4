import type { Timers } from '@corral/client';
import { type Logger, messageOf } from '@corral/primitives';
import type { HealthCheckSpec, InstanceSpec, Registration, ServiceInstance } from '@corral/registry';
import { allChecks, type Probes } from '@corral/registry/internal';
import { pause, withDeadline } from '@corral/timing';

const INTERVAL_MS = 250;
const TIMEOUT_MS_DEFAULT = 2000;
/** A start that takes longer is logged once, with the reason. */
const WARN_AFTER_MS = 10_000;

export interface StartupCheckDependencies {
  readonly probes: Probes;
  readonly timers: Timers;
  readonly log: Logger;
  /**
   * Tells whether the platforms' probes pass. Their success also ends the startup check, because a check may name a port that exists only
   * outside the container.
   */
  readonly isPassingElsewhere: () => boolean;
  readonly signal: AbortSignal;
}

/**
 * Runs the declared checks of this instance until they have passed once. The instance therefore gets no call before it is ready, and does
 * not have to wait for a platform's probe.
 */
export class StartupCheck {
  /** Resolves when the first round has ended. */
  readonly firstResult: Promise<void>;
  /** Resolves when the checks have passed. It never resolves if the application stops first. */
  readonly passed: Promise<void>;
  readonly #instance: ServiceInstance;
  readonly #dependencies: StartupCheckDependencies;
  #failure: string | undefined = 'it has not run yet';

  /** `instance` has the address and ports at which this process reaches its own server. */
  constructor(instance: InstanceSpec, dependencies: StartupCheckDependencies) {
    // Probes take a listed instance, but read only its address, its ports and whether it is in service.
    this.#instance = { ...instance, status: 'DOWN' } as ServiceInstance;
    this.#dependencies = dependencies;
    this.firstResult = this.#probeAll();
    this.passed = new Promise((resolve) => void this.#repeat().then(resolve, () => undefined));
  }

  /** Why the last round failed; `undefined` once one has passed. */
  get failure(): string | undefined {
    return this.#failure;
  }

  async #repeat(): Promise<void> {
    const { log, signal, timers } = this.#dependencies;
    let warnAtMs = timers.nowMs() + WARN_AFTER_MS;
    await this.firstResult;
    while (this.#failure !== undefined) {
      if (timers.nowMs() >= warnAtMs) {
        warnAtMs = Infinity;
        log('warn', 'own health check has not passed yet; this instance gets no calls', {
          service: this.#instance.service,
          reason: this.#failure,
        });
      }
      await pause(timers, INTERVAL_MS, signal);
      await this.#probeAll();
    }
  }

  async #probeAll(): Promise<void> {
    const checks = allChecks(this.#instance).filter((check) => check.kind !== 'ttl');
    const failures = await Promise.all(checks.map((check) => this.#failureOf(check)));
    const failure = failures.find((each) => each !== undefined);
    this.#failure = this.#dependencies.isPassingElsewhere() ? undefined : failure;
  }

  async #failureOf(check: HealthCheckSpec): Promise<string | undefined> {
    const { probes, signal, timers } = this.#dependencies;
    const deadline = { timeoutMs: check.timeoutMs ?? TIMEOUT_MS_DEFAULT, timers, signal };
    try {
      await withDeadline(deadline, (limit) => probes[check.kind]?.({ instance: this.#instance, check, signal: limit }));
      return undefined;
    } catch (error) {
      return messageOf(error);
    }
  }
}

/** Returns the address at which this process reaches a server that is bound to `bound`. */
export function localAddressOf(bound: string): string {
  // A server on `::` also accepts IPv4, which works where loopback has no IPv6 address.
  return bound === '::' || bound === '0.0.0.0' ? '127.0.0.1' : bound;
}

/**
 * Wraps a registration so that it calls the listener when its user sets a status. `onChange` cannot detect that, because setting `DOWN` on
 * an instance that is `DOWN` changes nothing.
 */
export function withStatusListener(registration: Registration, listener: () => void): Registration {
  return {
    get instance() {
      return registration.instance;
    },
    get isRegistered() {
      return registration.isRegistered;
    },
    onChange: (onChange) => registration.onChange(onChange),
    update: (patch, call) => {
      // A patch that is the whole instance repeats the status without meaning to set it.
      if (patch.status !== undefined && !('id' in patch)) listener();
      return registration.update(patch, call);
    },
    report: (check, report, call) => registration.report(check, report, call),
    drain: (options) => registration.drain(options),
    leave: () => registration.leave(),
  };
}
