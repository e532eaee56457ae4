import type { HostProblem, ServiceInstance } from '@corral/registry';
import {
  allChecks,
  hasHostAnswered,
  hasPortAccepted,
  type HealthRecord,
  isSignOfLife,
  periodMsOf,
  resultNamed,
  storedResults,
} from '@corral/registry/internal';
import type { HostOutcome } from './host-probes.js';

export const HOST_INTERVAL_MS = 10_000;
const RETRY_MS = 1000;
export const SILENCES_MAX = 3;
/** A check that fails within this time of its host's death makes a probe of the host unnecessary for as long as it passes. */
const QUICK_MS = 30_000;

/** The outcome of one round of a `HostCheck`. */
export interface HostVerdict {
  /** `keep` leaves the stored state as it is. */
  readonly state: HostProblem['state'] | 'reachable' | 'keep';
  /** Whether the probe has failed. The field is absent if the round tells nothing about the platform's own network. */
  readonly hasFailed?: boolean;
  readonly nextMs: number;
}

/**
 * Decides whether the host of one instance is reachable, which is what Consul learns from the agent on each host. A probe that passes and a
 * report that arrives are signs of life too. Only a host that has answered once can become unreachable, because the silence of any other
 * may be due to a firewall, or to a service that has no TCP port.
 */
export class HostCheck {
  readonly #probe: (instance: ServiceInstance) => Promise<HostOutcome>;
  #silenceCount: number;
  #hasAnswered = false;
  #hasAccepted = false;

  /** `silenceCount` is the number of probes that another platform has already sent in vain. */
  constructor(probe: (instance: ServiceInstance) => Promise<HostOutcome>, silenceCount = 0) {
    this.#silenceCount = silenceCount;
    this.#probe = probe;
  }

  get hasAnswered(): boolean {
    return this.#hasAnswered;
  }

  get hasAccepted(): boolean {
    return this.#hasAccepted;
  }

  /** `read` returns the instance's health record, which may change during the probe. */
  async round(instance: ServiceInstance, read: () => HealthRecord | undefined): Promise<HostVerdict> {
    const checks = allChecks(instance);
    const isVouchedFor = (): boolean => {
      const results = storedResults(instance, read());
      return checks.length > 0 && checks.every(({ name }) => isSignOfLife(resultNamed(results, name)));
    };
    const isQuick = checks.some((check) => periodMsOf(check) <= QUICK_MS);
    this.#hasAnswered ||= hasHostAnswered(instance, read());
    const outcome = this.#hasAnswered && isQuick && isVouchedFor() ? undefined : await this.#probe(instance);
    const isVouched = isVouchedFor();
    const isAnswer = outcome === 'answered' || outcome === 'refused';
    this.#hasAnswered ||= isAnswer;
    this.#hasAccepted ||= outcome === 'answered' || hasPortAccepted(instance, read());
    const isSilent = outcome === 'silent' && this.#hasAnswered && !(isQuick && isVouched);
    this.#silenceCount = isSilent ? this.#silenceCount + 1 : 0;
    // A refusal may come from the next owner of the address. It must not bring back an instance that used to listen, unless a failing
    // check keeps that instance out of service anyway.
    const staysAway =
      outcome === 'refused' &&
      this.#hasAccepted &&
      instance.hostProblem?.state === 'unreachable' &&
      !storedResults(instance, read()).some(({ health }) => health === 'failing');
    if (isAnswer) return { state: staysAway ? 'keep' : 'reachable', hasFailed: false, nextMs: HOST_INTERVAL_MS };
    if (outcome === 'postponed') return { state: 'keep', nextMs: HOST_INTERVAL_MS };
    if (!isSilent) return { state: isVouched ? 'reachable' : 'unknown', nextMs: HOST_INTERVAL_MS };
    if (this.#silenceCount < SILENCES_MAX) return { state: 'keep', hasFailed: true, nextMs: RETRY_MS };
    return { state: 'unreachable', hasFailed: true, nextMs: HOST_INTERVAL_MS };
  }
}
