import { logWarnings as log, pauseUnlessAborted } from '@corral/client/internal';
import type { ConfigSnapshot } from '@corral/live-config';
import type { Reservations } from '@corral/live-config/internal';
import { servingOf } from '@corral/registry';
import type { ConfigIssue } from '../config/config-errors.js';
import { messageOf } from '../message-of.js';
import type { FullSubscription } from '../ports/configuration.js';
import type { OwnConnection } from '../variables/own-connection.js';
import { checkIsReleased } from '../variables/read-variables.js';
import { variablesOf } from '../variables/variables.js';
import { ApplicationProcess, toSend } from './application-process.js';
import type { ApplicationStatus } from './messages.js';
import { Stagger } from './stagger.js';

/** The first and the last of these times matter only to replicas that may not take the restart lock. */
const TIMING = { drainMs: 5000, minHealthyMs: 3000, startTimeoutMs: 120_000, stopTimeoutMs: 30_000 };
const STATUS_MS = 250;
/** The last replica that serves looks this often for another. */
const ALONE_MS = 5000;
const FIRST_RELEASE_MS_MAX = 30_000;
/** The first start has no limit of its own, because an orchestrator decides how long it may take. A subscription allows no more. */
const FIRST_START_MS_MAX = 3_600_000;

/** Runs the application, and restarts it for values that it cannot change while it runs. */
export class Supervisor {
  readonly #own: OwnConnection;
  readonly #stopping = new AbortController();
  readonly #reservations = new WeakMap<ConfigSnapshot, Reservations>();
  #subscription: FullSubscription | undefined;
  #application: ApplicationProcess | undefined;
  #status: ApplicationStatus | undefined;
  /** The last release that the application has run in full, so that it can be started on it again. */
  #good: ConfigSnapshot | undefined;
  /** While this is true, an exit of the application is a part of a start or a restart. */
  #isChanging = false;
  #cancelRetry: (() => void) | undefined;
  #stopSignal: NodeJS.Signals | undefined;

  constructor(own: OwnConnection) {
    this.#own = own;
  }

  /** Resolves with the exit code of the application. */
  async run(): Promise<number> {
    const { signal } = this.#stopping;
    const { clock, servers } = this.#own.connection;
    const tried = servers.map(({ host, port }) => `${host}:${port}`).join(', ');
    clock.after(FIRST_RELEASE_MS_MAX, () => {
      if (this.#application === undefined)
        this.#stopping.abort(
          new Error(
            `no configuration from ${tried}; correct CORRAL_URL, or set CORRAL_LOCAL_COPY to start during an outage`,
          ),
        );
    });
    try {
      this.#subscription = await this.#own.subscribe({
        signal,
        timeoutMs: FIRST_START_MS_MAX,
        validators: [this.#check],
        apply: this.#apply,
      });
      this.#subscription.setReservations((release) => this.#reservations.get(release) ?? {});
      await pauseUnlessAborted(clock, Infinity, signal);
    } catch (error) {
      if (this.#stopSignal === undefined && this.#application?.exitCode !== 0)
        log('error', 'failed to start the application', { error: messageOf(error) });
    }
    this.#stopping.abort();
    const isFailure = this.#stopSignal === undefined && this.#application?.exitCode !== 0;
    const [, code = 1] = await Promise.all([
      this.#subscription?.close?.({ isFailure }),
      this.#application?.stop(this.#stopSignal),
    ]);
    await this.#own.connection.close();
    return code;
  }

  /** A first SIGTERM or SIGINT drains the application. Every other signal goes straight to it. */
  onSignal(signal: NodeJS.Signals): void {
    if (this.#stopping.signal.aborted || !['SIGINT', 'SIGTERM'].includes(signal))
      return this.#application?.signal(signal);
    this.#stopSignal = signal;
    this.#stopping.abort();
  }

  readonly #check = async (release: ConfigSnapshot): Promise<ConfigIssue[]> => {
    checkIsReleased(release, this.#own.config);
    variablesOf(release.values);
    const { error: message } = (await this.#application?.ask('check', toSend(release))) ?? {};
    return message === undefined ? [] : [{ path: '', message }];
  };

  readonly #apply = async (release: ConfigSnapshot, superseded: AbortSignal): Promise<void> => {
    this.#cancelRetry?.();
    const verdict = await this.#application?.ask('apply', toSend(release));
    if (verdict === undefined) return this.#replace(release);
    if (verdict.error !== undefined) throw new Error(verdict.error);
    this.#reservations.set(release, verdict);
    if (verdict.isRestartPending !== true) return void (this.#good = release);
    if (await this.#restartInTurn(release, superseded)) return void this.#reservations.delete(release);
    if (superseded.aborted) return;
    const restartReason = verdict.restartReason && `${verdict.restartReason}, and no other replica serves meanwhile`;
    this.#reservations.set(release, { ...verdict, restartReason });
    this.#cancelRetry = this.#own.connection.clock.every(ALONE_MS, () => {
      void this.#mayStop().then((mayStop) => mayStop && this.#subscription?.applyAgain());
    });
  };

  /** Resolves with `false` if the restart has to wait. @throws Error if the application does not start on the release */
  async #restartInTurn(release: ConfigSnapshot, superseded: AbortSignal): Promise<boolean> {
    const { api, config, connection, identity } = this.#own;
    const service = this.#status?.service;
    const stagger = new Stagger({
      api,
      config: { ...config, instanceId: identity.name },
      instance: service === undefined ? undefined : { service, id: identity.name },
      host: { clock: connection.clock, random: Math.random },
      logger: log,
      maxUnavailable: { count: 1 },
      timing: TIMING,
    });
    const endTurn = await stagger.takeTurn({ from: this.#good!, to: release }, superseded).catch(() => undefined);
    try {
      if (endTurn === undefined || !(await this.#mayStop()) || superseded.aborted) return false;
      await this.#replace(release);
      return true;
    } finally {
      await endTurn?.();
    }
  }

  /** Whether this replica gets no calls, or another one can take them. */
  async #mayStop(): Promise<boolean> {
    const { api, identity } = this.#own;
    const service = this.#status?.service;
    if (service === undefined) return true;
    const instances = await api.registry.instances({ service }, { isObserver: true }).catch(() => undefined);
    const serving = instances?.filter((instance) => servingOf(instance).isServing);
    return serving !== undefined && !(serving.length === 1 && serving[0]!.id === identity.name);
  }

  /** Starts the application on a release. If that fails, it returns to the last good one. @throws Error */
  async #replace(release: ConfigSnapshot): Promise<void> {
    const good = this.#good;
    this.#isChanging = true;
    this.#subscription?.setHealthy(false);
    try {
      if (good !== undefined) log('warn', 'restarting the application', { release: release.release });
      await this.#start(release);
    } catch (error) {
      if (good === undefined && this.#application?.exitCode === 0) this.#stopping.abort();
      if (good !== undefined) await this.#start(good).catch(() => this.#stopping.abort());
      throw error;
    } finally {
      this.#isChanging = false;
    }
  }

  async #start(release: ConfigSnapshot): Promise<void> {
    const { clock } = this.#own.connection;
    const { signal } = this.#stopping;
    await this.#application?.stop();
    signal.throwIfAborted();
    const application = (this.#application = new ApplicationProcess(release, this.#own.identity.name));
    this.#status = undefined;
    void this.#watch(application);
    const isReady = (): boolean => this.#status?.isReady === true;
    const endsAtMs = this.#good === undefined ? Infinity : clock.nowMs() + TIMING.startTimeoutMs;
    for (let readyMs = 0; readyMs < TIMING.minHealthyMs; readyMs = isReady() ? readyMs + STATUS_MS : 0) {
      await clock.sleep(STATUS_MS, signal);
      if (application.exitCode !== undefined)
        throw new Error(
          application.refusal ?? `the application exited with ${application.exitCode} during its start; see its log`,
        );
      if (clock.nowMs() > endsAtMs)
        throw new Error(`the application was not ready within ${TIMING.startTimeoutMs / 1000} s of its start`);
    }
    this.#good = release;
  }

  /** Passes the application's health and requests on. A crash on a canary's release takes that back, and any other exit is final. */
  async #watch(application: ApplicationProcess): Promise<void> {
    while (application.exitCode === undefined) {
      const { isStale = false, lastFailure } = this.#subscription ?? {};
      const status = await application.ask('status', { isStale, lastFailure });
      if (status !== undefined) this.#status = status;
      this.#subscription?.setHealthy(status?.isHealthy === true && !this.#isChanging);
      for (const [outcome, count] of status?.requests ?? []) this.#subscription?.countRequest(outcome, count);
      await this.#own.connection.clock.sleep(STATUS_MS);
    }
    if (this.#isChanging || this.#application !== application || this.#stopping.signal.aborted) return;
    if (application.exitCode !== 0)
      await this.#subscription?.rejectCandidate(`the application exited with ${application.exitCode}`);
    if (this.#application === application) this.#stopping.abort();
  }
}
