import type { Scope } from '@corral/live-config';
import {
  acknowledgementOf,
  type SessionlessSubscriber,
  type SessionlessSubscribers,
  type SubscriberRegistration,
} from '@corral/serving';
import { keepTrying, type RetryPolicy, untilAborted } from '@corral/timing';
import type { Reader } from '../envoy/messages.js';
import type { XdsPlatform } from '../platform.js';
import type { ProxySecrets } from './proxy-secrets.js';
import type { Proxy } from './proxy.js';

/** An error that a proxy reports is truncated to this length. */
const ERROR_LENGTH_MAX = 1_000;

/** A proxy's report that it has accepted or rejected a release of the traffic documents. */
export interface ProxyReport {
  readonly revision: string;
  readonly error: string | undefined;
}

/** What the record of a proxy says besides its release. */
export type ProxyFacts = {
  readonly service: string;
  readonly kind: Reader;
  readonly hasIdentity: boolean;
  readonly certificateExpiresAtMs: number | undefined;
  readonly certificateError: string | undefined;
  readonly processName: string | undefined;
  /**
   * This is kept apart from the incarnation of the record. xDS has no way to leave, so with that incarnation each graceful stop would count
   * as a loss, and fail a rollout.
   */
  readonly processIncarnation: string | undefined;
};

export function factsOf(
  { hasIdentity, kind, process, service }: Proxy,
  { expiresAtMs, refusal }: ProxySecrets,
): ProxyFacts {
  return {
    service: service.slice(0, ERROR_LENGTH_MAX),
    kind,
    hasIdentity,
    certificateExpiresAtMs: expiresAtMs,
    certificateError: refusal?.slice(0, ERROR_LENGTH_MAX),
    processName: process?.name,
    processIncarnation: process?.incarnation,
  };
}

/** How a proxy is known among the subscribers of the documents. */
export interface ProxySubscription extends SessionlessSubscriber {
  readonly scope: Scope;
  readonly labels: Readonly<Record<string, string>>;
  readonly host?: string | undefined;
}

/**
 * Registers a proxy as a subscriber of the traffic documents, so that operators see which release it has, and why it rejected one. A proxy
 * is still served while the ensemble is unreachable, and its report is stored once the ensemble is back.
 */
export class ProxySubscriber {
  readonly #hosted: SessionlessSubscribers;
  readonly #platform: XdsPlatform;
  readonly #subscription: ProxySubscription;
  readonly #end = new AbortController();
  readonly #retries: RetryPolicy;
  #registration: SubscriberRegistration | undefined;
  #report: ProxyReport | undefined;
  #written: ProxyReport | undefined;
  #facts: ProxyFacts | undefined;
  #writtenFacts: ProxyFacts | undefined;
  #isWriting = false;

  constructor(subscription: ProxySubscription, hosted: SessionlessSubscribers, platform: XdsPlatform) {
    this.#subscription = subscription;
    this.#hosted = hosted;
    this.#platform = platform;
    this.#retries = { timers: platform.ensemble.clock, signal: this.#end.signal, pauseMs: 2000 };
  }

  /**
   * Keeps the proxy registered until `close`. It rejects if the registration is refused, such as when another caller has registered the
   * same id.
   */
  async register(): Promise<void> {
    const { scope, ...subscriber } = this.#subscription;
    const onFailure = (error: unknown): void => {
      const { kind } = this.#platform.problemOf(error);
      if (kind !== 'ensemble-away' && kind !== 'outcome-unknown') throw error;
    };
    await keepTrying({ ...this.#retries, onFailure }, async () => {
      while (!this.#end.signal.aborted) {
        const facts = this.#facts;
        // A new stream may be that of a restarted proxy, which must not inherit what its predecessor ran.
        const request = { isStream: true, isResuming: this.#registration !== undefined };
        const registration = await this.#attempt(
          (checkWanted) => this.#hosted.host(scope, { ...subscriber, facts, request, checkWanted }),
          (late) => late.end(),
        );
        this.#registration = registration;
        if (this.#end.signal.aborted) registration.end();
        // The record is new, so the last report must be written again.
        this.#written = undefined;
        this.#writtenFacts = facts;
        void this.#write();
        await untilAborted(AbortSignal.any([registration.lost, this.#end.signal]));
      }
    });
  }

  /** Stores the proxy's report on a release. If several arrive in quick succession, the last one counts. */
  report(report: ProxyReport): void {
    if (report.revision === this.#report?.revision && report.error === this.#report.error) return;
    this.#report = report;
    void this.#write();
  }

  /** Records what the proxy is, for the list of proxies. */
  describe(facts: ProxyFacts): void {
    if (JSON.stringify(facts) === JSON.stringify(this.#facts)) return;
    this.#facts = facts;
    void this.#write();
  }

  close(): void {
    this.#end.abort();
    this.#registration?.end();
  }

  async #write(): Promise<void> {
    if (this.#isWriting || this.#registration === undefined) return;
    this.#isWriting = true;
    const { scope } = this.#subscription;
    // A write fails while the ensemble is unreachable, or the record is being created again.
    await keepTrying(this.#retries, async () => {
      while ((this.#report !== this.#written || this.#facts !== this.#writtenFacts) && !this.#end.signal.aborted) {
        const [report, facts] = [this.#report, this.#facts];
        const acknowledgement = report && acknowledgementOf(report.revision, report.error?.slice(0, ERROR_LENGTH_MAX));
        await this.#attempt((checkWanted) => {
          const subscriber = { ...this.#subscription, facts, checkWanted };
          return acknowledgement === undefined
            ? this.#hosted.describe(scope, subscriber)
            : this.#hosted.acknowledge(scope, subscriber, acknowledgement);
        });
        this.#written = report;
        this.#writtenFacts = facts;
      }
      this.#isWriting = false;
    });
  }

  /**
   * Waits for a write as long as the ensemble may take. A write is given up if it takes longer or if the proxy's stream ends, because the
   * proxy may then report something newer to another platform. If a write succeeds after its time, `undo` gets its result.
   */
  async #attempt<T>(write: (checkWanted: () => void) => Promise<T>, undo?: (late: T) => void): Promise<T> {
    const givenUp = new AbortController();
    const writing = write(() => {
      givenUp.signal.throwIfAborted();
      this.#end.signal.throwIfAborted();
    });
    try {
      return await this.#platform.ensemble.within(writing);
    } catch (error) {
      givenUp.abort(error);
      writing.then(undo).catch(() => undefined);
      throw error;
    }
  }
}
