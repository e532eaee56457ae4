import { pauseUnlessAborted } from '@corral/client/internal';
import {
  cutError,
  limits,
  type ReleaseNumbers,
  type Soak,
  SoakTimers,
  type Subscriber,
  type SubscriptionSettings,
} from '@corral/live-config/internal';
import { type PlatformClient, PlatformProblemError } from '@corral/platform-client';
import { isProblem } from '../contract/problem.js';
import { remoteProblem } from './connection.js';
import type { ProcessHeartbeat, Role } from './process-heartbeat.js';
import { PAUSE_MS_MAX, RetryPauses } from './retry-pauses.js';

const SUBSCRIBER = '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}';
const RETRY = { minMs: 1000, maxMs: PAUSE_MS_MAX };
/** The timeout of a heartbeat at each platform. */
const HEARTBEAT_MS_MAX = 5000;
/** Leaving delays a process that stops by at most this time. If leaving fails, the subscriber's record ends with its time to live. */
const LEAVE_MS_MAX = 2500;
const LEAVE_RETRY_MS = 250;

const NO_RELEASE: ReleaseNumbers = { release: 0, defaultsRelease: 0 };

const revisionOf = ({ defaultsRelease, release }: ReleaseNumbers): string => `${release}.${defaultsRelease}`;

/** Reports to the platforms which release a subscriber runs, which it has rejected, which soak times it has completed, and that it ends. */
export class SubscriptionReports {
  readonly #platform: Pick<PlatformClient, 'request'>;
  readonly #subscriber: Subscriber;
  readonly #settings: SubscriptionSettings;
  readonly #timers: SoakTimers;
  readonly #path: { readonly namespace: string; readonly application: string; readonly instance: string };
  readonly #profiles: string[] | undefined;
  #soaks: readonly Soak[] = [];
  #preflight: { readonly id: string; readonly error: string | undefined } | undefined;
  #isDue = false;
  #isReporting = false;

  constructor(platform: Pick<PlatformClient, 'request'>, subscriber: Subscriber, settings: SubscriptionSettings) {
    const { application, namespace, profiles } = settings.scope;
    this.#platform = platform;
    this.#subscriber = subscriber;
    this.#settings = settings;
    this.#timers = new SoakTimers(settings.clock, () => this.report());
    this.#path = { namespace, application, instance: settings.identity.instanceId };
    this.#profiles = profiles.length === 0 ? undefined : [...profiles];
  }

  report(): void {
    if (this.#subscriber.closed.aborted) return;
    this.#timers.follow(this.#soaks, this.#subscriber.status);
    this.#isDue = true;
    if (!this.#isReporting) void this.#keepReporting();
  }

  /**
   * Call this when the soak times or the health of the process change. It sends a report only to withdraw a soak that was already
   * confirmed.
   */
  followSoaks(soaks: readonly Soak[] = this.#soaks): void {
    if (this.#subscriber.closed.aborted) return;
    const hadSoaked = this.#timers.soaked !== undefined;
    this.#timers.follow((this.#soaks = soaks), this.#subscriber.status);
    if (hadSoaked && !this.#subscriber.status.isHealthy) this.report();
  }

  answerPreflight(id: string, error: string | undefined): void {
    this.#preflight = { id, error: error && cutError(error) };
    this.report();
  }

  /** Sends heartbeats until the signal aborts, or until the platforms no longer know this process. It never rejects. */
  async keepPresent(heartbeat: ProcessHeartbeat, signal: AbortSignal): Promise<void> {
    const { clock, process, random } = this.#settings;
    const query = { profiles: this.#profiles, incarnation: process.incarnation };
    const input = { path: this.#path, query, idempotent: true, signal, timeoutMs: HEARTBEAT_MS_MAX };
    const role: Role = { kind: 'subscribers', describe: () => ({ ...this.#path, ...query }) };
    const beat = { intervalMs: limits.heartbeatMs, timeoutMs: HEARTBEAT_MS_MAX, signal };
    const pauses = new RetryPauses(RETRY, random);
    for (let pauseMs: number | undefined; !signal.aborted;) {
      try {
        if (pauseMs !== undefined) await clock.sleep(pauseMs, signal);
        else if ((await heartbeat.next(role, beat)).isRenewed) continue;
        await this.#platform.request('post', `${SUBSCRIBER}/heartbeat`, input);
        pauseMs = undefined;
        pauses.reset();
      } catch (error) {
        // After a rotation of the token, the record belongs to the old one until a new stream has taken it over.
        if (isProblem(remoteProblem(error), 'not-found', 'forbidden')) return;
        pauseMs = pauses.after(error);
      }
    }
  }

  /**
   * Removes the subscriber's record, and never rejects. If the rejection of a release has not been reported yet, it would be lost with the
   * record, so the subscriber is reported as failed.
   */
  async leave(ending: 'left' | 'lost'): Promise<void> {
    const { clock, process } = this.#settings;
    this.#timers.close();
    const late = new AbortController();
    const cancel = clock.after(LEAVE_MS_MAX, () => late.abort());
    const { failure, isStarting, retracted, running } = this.#subscriber.status;
    // A rollout must learn on which release the start has failed.
    if (ending === 'lost' && isStarting && running !== undefined)
      await this.#post({ revision: revisionOf(running), incarnation: process.incarnation }, late.signal).catch(
        () => undefined,
      );
    const failed = ending === 'lost' || (this.#isReporting && (retracted ?? failure) !== undefined) || undefined;
    const query = { profiles: this.#profiles, incarnation: process.incarnation, failed };
    for (let tries = 0; tries < 2 && !late.signal.aborted;) {
      try {
        await this.#platform.request('delete', SUBSCRIBER, {
          path: this.#path,
          query,
          signal: late.signal,
          timeoutMs: LEAVE_MS_MAX / 2,
        });
        break;
      } catch (error) {
        // A client error is final, except for a rejected token, which may be accepted in a moment, as during a rotation.
        const isRejected = isProblem(remoteProblem(error), 'unauthenticated');
        if (!isRejected && error instanceof PlatformProblemError && error.problem.status < 500) break;
        if (!isRejected) tries += 1;
        if (tries < 2) await pauseUnlessAborted(clock, LEAVE_RETRY_MS, late.signal);
      }
    }
    cancel();
  }

  /** Sends the status, and retries until a platform has received it. */
  async #keepReporting(): Promise<void> {
    const { clock, logger, random } = this.#settings;
    const pauses = new RetryPauses(RETRY, random);
    const signal = this.#subscriber.closed;
    let isFailing = false;
    this.#isReporting = true;
    while (this.#isDue && !signal.aborted) {
      this.#isDue = false;
      try {
        await this.#send();
      } catch (error) {
        if (!isFailing && !signal.aborted) logger('warn', 'failed to report the release', { error });
        isFailing = this.#isDue = true;
        await pauseUnlessAborted(clock, pauses.after(error), signal);
      }
    }
    this.#isReporting = false;
  }

  async #send(): Promise<void> {
    const {
      failure,
      isHarmed,
      isStarting,
      isUnconfirmed,
      replaced,
      retracted,
      running: taken,
    } = this.#subscriber.status;
    // A process reports no release until it has finished its start, because a wait would count that release as acknowledged.
    const running = isStarting ? taken && NO_RELEASE : taken;
    // A platform counts a running release as acknowledged, so a retraction reports the previous release as running. That also shows which
    // of the two is at fault when releases of an application and of its defaults are rolled out together.
    const shown = retracted === undefined ? running : (replaced ?? NO_RELEASE);
    const rejected = retracted ?? failure;
    const accepted = shown && { revision: revisionOf(shown) };
    const rejection = rejected && { revision: revisionOf(rejected), error: cutError(rejected.error) };
    const said = rejection ? { ...rejection, running: accepted?.revision, harmful: isHarmed || undefined } : accepted;
    if (said === undefined) return;
    const { requests, status } = this.#subscriber;
    await this.#post({
      ...said,
      incarnation: this.#settings.process.incarnation,
      unconfirmed: isUnconfirmed || undefined,
      soaked: this.#timers.soaked,
      counts: requests.answers,
      abilities: status.abilities,
      restartPending: status.restartPending,
      preflight: this.#preflight,
    });
  }

  async #post<Body extends { readonly revision: string }>(body: Body, signal = this.#subscriber.closed): Promise<void> {
    await this.#platform.request('post', `${SUBSCRIBER}/acknowledgement`, {
      path: this.#path,
      body: { ...body, profiles: this.#profiles },
      idempotent: true,
      signal,
    });
  }
}
