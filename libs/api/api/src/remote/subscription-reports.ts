import {
  cutError,
  NO_RELEASE,
  type ReleaseNumbers,
  type Soak,
  SoakTimers,
  type Subscriber,
  type SubscriptionSettings,
} from '@corral/live-config/internal';
import { type PlatformClient, PlatformProblemError } from '@corral/platform-client';
import { pauseUnlessAborted } from '@corral/timing';
import { isProblem } from '../contract/problem.js';
import { remoteProblem } from './connection.js';
import type { Link } from './link/link.js';

const SUBSCRIBER = '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}';
/** Leaving delays a process that stops by at most this time. If leaving fails, the subscriber's record ends with its time to live. */
const LEAVE_MS_MAX = 2500;
const LEAVE_RETRY_MS = 250;
const FLUSH_MS_MAX = 500;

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
  readonly #part: ReturnType<Link['follow']>;

  constructor(
    platform: Pick<PlatformClient, 'request'>,
    subscriber: Subscriber,
    settings: SubscriptionSettings,
    part: ReturnType<Link['follow']>,
  ) {
    const { application, namespace, profiles } = settings.scope;
    this.#platform = platform;
    this.#part = part;
    this.#subscriber = subscriber;
    this.#settings = settings;
    this.#timers = new SoakTimers(settings.clock, () => this.report());
    this.#path = { namespace, application, instance: settings.identity.instanceId };
    this.#profiles = profiles.length === 0 ? undefined : [...profiles];
  }

  report(): void {
    if (this.#subscriber.closed.aborted) return;
    this.#timers.follow(this.#soaks, this.#subscriber.status);
    this.#send();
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

  /**
   * A platform of 0.6.0 refuses a report that names a declaration, and a load balancer may lead to one during an upgrade. Returns whether
   * the error is that refusal. The next report names the declaration again, because it may reach another platform.
   */
  repeatForOlderPlatform({ message }: Error): boolean {
    if (!message.includes('abilities.declaration does not exist')) return false;
    this.#send({ omitsDeclaration: true });
    return true;
  }

  answerPreflight(id: string, error: string | undefined): void {
    this.#preflight = { id, error: error && cutError(error) };
    this.report();
  }

  /**
   * Removes the subscriber's record, and never rejects. If the rejection of a release has not been reported yet, it would be lost with the
   * record, so the subscriber is reported as failed.
   */
  async leave(ending: 'left' | 'lost', link: Link): Promise<void> {
    const { clock, process } = this.#settings;
    this.#timers.close();
    const late = new AbortController();
    const cancel = clock.after(LEAVE_MS_MAX, () => late.abort());
    // A message that still names the subscriber would create its record again.
    const flushed = new AbortController();
    void link.flush().then(() => flushed.abort());
    await pauseUnlessAborted(clock, FLUSH_MS_MAX, flushed.signal);
    const { failure, isStarting, retracted, running } = this.#subscriber.status;
    // A rollout must learn on which release the start has failed.
    if (ending === 'lost' && isStarting && running !== undefined)
      await this.#post({ revision: revisionOf(running), incarnation: process.incarnation }, late.signal).catch(
        () => undefined,
      );
    const failed = ending === 'lost' || (this.#part.isReporting && (retracted ?? failure) !== undefined) || undefined;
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

  #send({ omitsDeclaration = false } = {}): void {
    const { failure, isStarting, remarks, replaced, retracted, running: taken } = this.#subscriber.status;
    // A process reports no release until it has finished its start, because a wait would count that release as acknowledged.
    const running = isStarting ? taken && NO_RELEASE : taken;
    // A platform counts a running release as acknowledged, so a retraction reports the previous release as running. That also shows which
    // of the two is at fault when releases of an application and of its defaults are rolled out together.
    const shown = retracted === undefined ? running : (replaced ?? NO_RELEASE);
    const rejected = retracted ?? failure;
    const accepted = shown && { revision: revisionOf(shown) };
    const rejection = rejected && { revision: revisionOf(rejected), error: cutError(rejected.error) };
    const said = rejection ? { ...rejection, running: accepted?.revision } : accepted;
    if (said === undefined) return;
    const { isHarmed: harmful, ...others } = remarks;
    if (omitsDeclaration) others.abilities &&= { ...others.abilities, declaration: undefined };
    this.#part.report({ ...said, harmful, ...others, soaked: this.#timers.soaked, preflight: this.#preflight });
  }

  async #post(body: { readonly revision: string; readonly incarnation: string }, signal: AbortSignal): Promise<void> {
    await this.#platform.request('post', `${SUBSCRIBER}/acknowledgement`, {
      path: this.#path,
      body: { ...body, profiles: this.#profiles },
      idempotent: true,
      signal,
    });
  }
}
