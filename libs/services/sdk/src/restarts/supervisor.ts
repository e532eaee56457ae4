import { logWarnings as log } from '@corral/client/internal';
import type { ConfigSnapshot } from '@corral/live-config';
import { type FlagMeter, type Reservations, withdrawalOf } from '@corral/live-config/internal';
import { messageOf, ordinaryServiceOf, placeInLane } from '@corral/primitives';
import { pauseUnlessAborted } from '@corral/timing';
import type { ChildProcess } from 'node:child_process';
import { isDeepStrictEqual } from 'node:util';
import type { ConfigIssue } from '../config/config-errors.js';
import { isGuest, ownLane } from '../connection/guest.js';
import { LaneClaim } from '../lanes/lane-claim.js';
import { profilesInLane } from '../lanes/lane-profiles.js';
import type { FullSubscription } from '../ports/ports.js';
import type { OwnConnection } from '../variables/own-connection.js';
import { checkIsReleased } from '../variables/read-variables.js';
import { Environment, type Variables, variablesOf } from '../variables/variables.js';
import { ApplicationProcess, type Exit, exitBy, toSend } from './application-process.js';
import { type ApplicationStatus, SUPERVISOR, type SupervisorInfo } from './messages.js';
import { Stagger } from './stagger.js';

/** The first and the last of these times matter only to replicas that may not take the restart lock. */
const TIMING = { minHealthyMs: 3000, startTimeoutMs: 120_000, stopTimeoutMs: 30_000 };
const STATUS_MS = 250;
/** A replica that may not restart yet looks this often whether it may. */
const RETRY_MS = 5000;
const FIRST_RELEASE_MS_MAX = 30_000;
/**
 * No orchestrator knows of a restart, so only a limit ends an application that ignores its SIGTERM. A service has finished its requests by then,
 * and gets `TIMING.stopTimeoutMs`. A worker may be in the middle of a job, and gets this long. The user can change both.
 */
const WORKER_STOP_TIMEOUT_MS = 600_000;
const TIMER_MS_MAX = 0x7fff_ffff;

/** Runs the application, and restarts it for values that it cannot change while it runs. */
export class Supervisor {
  readonly #own: OwnConnection;
  readonly #environment = new Environment({ ...process.env });
  readonly #spawn: (variables: Variables) => ChildProcess;
  readonly #stopping = new AbortController();
  readonly #reservations = new WeakMap<ConfigSnapshot, Reservations>();
  readonly #started = new WeakSet<ApplicationProcess>();
  #subscription: FullSubscription | undefined;
  #application: ApplicationProcess | undefined;
  /** The application's evaluations of flags, until the subscription takes them. */
  readonly #flagCounts: ReturnType<FlagMeter>[number][] = [];
  readonly #takeFlagCounts: FlagMeter = () => this.#flagCounts.splice(0);
  #status: ApplicationStatus | undefined;
  /** The last release that the application has run in full, so that it can be started on it again. */
  #good: ConfigSnapshot | undefined;
  /** While this is true, an exit of the application is a part of a start or a restart. */
  #isChanging = false;
  /** Once an application has reported its start, the silence of a successor means that it hangs. */
  #reportsStart = false;
  #cancelRetry: (() => void) | undefined;
  #stopSignal: NodeJS.Signals | undefined;

  /** `spawn` starts the application, with these variables added to the environment. */
  constructor(own: OwnConnection, spawn: (variables: Variables) => ChildProcess) {
    this.#own = own;
    this.#spawn = spawn;
  }

  /** Resolves with the exit of the application. */
  async run(): Promise<Exit> {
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
        // The orchestrator decides how long the first start may take.
        timeoutMs: Infinity,
        validators: [this.#check],
        apply: this.#apply,
      });
      this.#subscription.setReservations((release) => ({
        ...this.#reservations.get(release),
        hiddenVariables: this.#environment.hidden(variablesOf(release)),
      }));
      await pauseUnlessAborted(clock, Infinity, signal);
    } catch (error) {
      if (this.#stopSignal === undefined && this.#application?.exitCode !== 0)
        log('error', 'failed to start the application', { error: messageOf(error) });
    }
    this.#stopping.abort();
    const isFailure = this.#stopSignal === undefined && this.#application?.exitCode !== 0;
    const [, exit] = await Promise.all([
      this.#subscription?.close?.({ isFailure }),
      this.#application?.stop(this.#stopSignal),
    ]);
    if (!isFailure) await this.#leaveLane();
    await this.#own.connection.close();
    return exit ?? (this.#stopSignal === undefined ? { code: 1 } : exitBy(this.#stopSignal));
  }

  /** The application keeps its claim when it stops, so that the calls of its lane do not reach the old code during a restart. */
  async #leaveLane(): Promise<void> {
    const [lane, service] = [ownLane(), this.#status?.service];
    if (lane === undefined || service === undefined) return;
    const { api, connection, identity } = this.#own;
    const instance = placeInLane({ service: ordinaryServiceOf(service), id: identity.name }, lane);
    await new LaneClaim(instance, { registry: api.registry, timers: connection.clock, log }).release();
  }

  /** A first SIGTERM or SIGINT drains the application. Every other signal goes straight to it. */
  onSignal(signal: NodeJS.Signals): void {
    if (this.#stopping.signal.aborted || !['SIGINT', 'SIGTERM'].includes(signal))
      return void this.#application?.signal(signal);
    this.#stopSignal = signal;
    this.#stopping.abort();
  }

  readonly #check = async (release: ConfigSnapshot): Promise<ConfigIssue[]> => {
    checkIsReleased(release, this.#own.config);
    this.#environment.visible(variablesOf(release));
    const { error: message } = (await this.#application?.ask('check', toSend(release))) ?? {};
    return message === undefined ? [] : [{ path: '', message }];
  };

  readonly #apply = async (release: ConfigSnapshot, superseded: AbortSignal): Promise<void> => {
    this.#cancelRetry?.();
    if (this.#good === undefined) return this.#replace(release, superseded);
    const hidden = this.#environment.hiddenChange(variablesOf(this.#good), variablesOf(release));
    const verdict = await this.#application?.apply(release);
    if (verdict === undefined) return this.#replace(release);
    if (verdict.error !== undefined) throw new Error(verdict.error);
    this.#reservations.set(release, { ...verdict, restartReason: verdict.restartReason ?? hidden });
    if (verdict.isRestartPending !== true) return void (this.#good = release);
    const obstacle = await this.#restartInTurn(release, superseded);
    if (obstacle === undefined) return void this.#reservations.set(release, { restartReason: hidden });
    if (superseded.aborted) return;
    const { restartReason: reason } = verdict;
    const restartReason = reason && { ...reason, error: `${reason.error}, and ${obstacle}` };
    this.#reservations.set(release, { ...verdict, restartReason });
    this.#cancelRetry = this.#own.connection.clock.every(RETRY_MS, () => {
      void this.#obstacle().then((still) => still ?? this.#subscription?.applyAgain());
    });
  };

  /** Resolves with the reason if the restart has to wait. @throws Error if the application does not start on the release */
  async #restartInTurn(release: ConfigSnapshot, superseded: AbortSignal): Promise<string | undefined> {
    const endTurn = await this.#stagger.takeTurn({ from: this.#good!, to: release }, superseded).catch(() => undefined);
    try {
      const obstacle = await this.#obstacle();
      if (endTurn === undefined || superseded.aborted) return 'it has not got its turn';
      if (obstacle === undefined) await this.#replace(release, superseded);
      return obstacle;
    } finally {
      await endTurn?.();
    }
  }

  get #stagger(): Stagger {
    const { api, config, connection, identity } = this.#own;
    const service = this.#status?.service;
    return new Stagger({
      api,
      config: { ...config, instanceId: identity.name },
      instance: service === undefined || isGuest() ? undefined : { service, id: identity.name },
      host: { clock: connection.clock, random: Math.random },
      isGuest: isGuest(),
      logger: log,
      maxUnavailable: { count: 1 },
      timing: TIMING,
    });
  }

  /** Resolves with the reason why this replica may not restart now, if there is one. */
  async #obstacle(): Promise<string | undefined> {
    const stagger = this.#stagger;
    if (await stagger.isDrained()) return 'a restart would end its drain; enable the instance';
    return (await stagger.isLastServing()) ? 'no other replica serves meanwhile' : undefined;
  }

  /** Starts the application on a release. If that fails, it returns to the last good one. @throws Error */
  async #replace(release: ConfigSnapshot, superseded?: AbortSignal): Promise<void> {
    const good = this.#good;
    // Some applications never get calls, such as a worker that shares the code of a service. No release is to blame for that.
    const before = good !== undefined && this.#status?.isReady === true ? this.#status : undefined;
    this.#isChanging = true;
    this.#subscription?.setHealthy(false);
    try {
      if (this.#application !== undefined) log('warn', 'restarting the application', { release: release.release });
      await this.#start(release, before, superseded);
    } catch (error) {
      if (good === undefined && this.#application?.exitCode === 0) this.#stopping.abort();
      if (good !== undefined) await this.#start(good, before).catch((cause: unknown) => this.#notRestored(cause));
      throw error;
    } finally {
      this.#isChanging = false;
    }
  }

  /** An application that is only slow keeps running, because it may yet recover. */
  #notRestored(cause: unknown): void {
    if (this.#stopping.signal.aborted) return;
    log('error', 'failed to start the application on its previous release', { error: messageOf(cause) });
    if (this.#application?.exitCode !== undefined) this.#stopping.abort();
  }

  async #stopForRestart(application: ApplicationProcess): Promise<void> {
    const { clock } = this.#own.connection;
    // An application that has not completed its start has no job to finish, and its shutdown may hang for the same cause.
    const isWorker = this.#status?.service === undefined && this.#started.has(application);
    const usualMs = isWorker ? WORKER_STOP_TIMEOUT_MS : TIMING.stopTimeoutMs;
    const timeoutMs = Math.min(Number(process.env['CORRAL_STOP_TIMEOUT_MS']) || usualMs, TIMER_MS_MAX);
    const exited = application.stop();
    await application.drained;
    const cancels = [
      clock.after(timeoutMs, () => {
        if (this.#stopping.signal.aborted) return;
        log('error', 'killed the application; exit at SIGTERM, or raise CORRAL_STOP_TIMEOUT_MS', { timeoutMs });
        application.kill();
      }),
      clock.after(TIMING.stopTimeoutMs, () => {
        if (timeoutMs > TIMING.stopTimeoutMs)
          log('warn', 'waiting for the application to exit; CORRAL_STOP_TIMEOUT_MS sets how long', { timeoutMs });
      }),
    ];
    await exited.finally(() => cancels.forEach((cancel) => cancel()));
  }

  /** `before` is the status of a predecessor that was ready. If that was a service, the application is not ready before it has registered. */
  async #start(
    release: ConfigSnapshot,
    before: ApplicationStatus | undefined,
    superseded?: AbortSignal,
  ): Promise<void> {
    const { clock } = this.#own.connection;
    const { signal } = this.#stopping;
    if (this.#application !== undefined) await this.#stopForRestart(this.#application);
    signal.throwIfAborted();
    const withdrawal = withdrawalOf(superseded);
    withdrawal.throwIfAborted();
    const variables = this.#environment.visible(variablesOf(release));
    this.#environment.logHidden(variablesOf(release), log);
    const info: SupervisorInfo = {
      pid: process.pid,
      processName: this.#own.identity.name,
      variables: Object.keys(variables),
    };
    const child = this.#spawn({ ...variables, [SUPERVISOR]: JSON.stringify(info) });
    const application = (this.#application = new ApplicationProcess(child, release, clock, this.#environment));
    this.#status = undefined;
    void this.#watch(application);
    const isReady = (): boolean =>
      before !== undefined
        ? this.#status?.isReady === true && (before.service === undefined || this.#status.service !== undefined)
        : (this.#status?.hasStarted ?? (!this.#reportsStart && application.runsUnsubscribed && !application.isBlocked));
    let endsAtMs = clock.nowMs() + TIMING.startTimeoutMs;
    for (let readyMs = 0; readyMs < TIMING.minHealthyMs; readyMs = isReady() ? readyMs + STATUS_MS : 0) {
      await clock.sleep(STATUS_MS, signal);
      withdrawal.throwIfAborted();
      if (application.exitCode !== undefined)
        throw new Error(
          application.refusal ?? `the application exited with ${application.exitCode} during its start; see its log`,
        );
      if (clock.nowMs() <= endsAtMs) continue;
      if (this.#good !== undefined)
        throw new Error(`the application was not ready within ${TIMING.startTimeoutMs / 1000} s of its start`);
      // A first start has no limit, because it may run a migration. It must not keep a repair from the application, though.
      if (superseded?.aborted !== true) continue;
      if (await this.#areOutdated(variables)) superseded.throwIfAborted();
      endsAtMs = clock.nowMs() + TIMING.startTimeoutMs;
    }
    this.#good = release;
    this.#started.add(application);
  }

  async #areOutdated(variables: Variables): Promise<boolean> {
    const { application, namespace, profiles: named } = this.#own.config;
    const lane = ownLane();
    const profiles = lane === undefined ? named : profilesInLane(named, lane);
    return this.#own.api.config
      .effective({ namespace, application, profiles })
      .then((stable) => !isDeepStrictEqual(this.#environment.visible(variablesOf(stable)), variables))
      .catch(() => false);
  }

  #countFlags(counts: ReturnType<FlagMeter>): void {
    if (this.#subscription === undefined) return;
    this.#flagCounts.push(...counts);
    this.#subscription.meterFlags?.(this.#takeFlagCounts);
  }

  /** Passes the application's health and requests on. A crash on a canary's release takes that back, and any other exit is final. */
  async #watch(application: ApplicationProcess): Promise<void> {
    while (application.exitCode === undefined) {
      const { isStale = false, lastFailure, yieldsJobs = false } = this.#subscription ?? {};
      const status = await application.ask('status', { isStale, lastFailure, yieldsJobs });
      if (status !== undefined) this.#status = status;
      this.#reportsStart ||= status?.hasStarted === true;
      // A job may block the event loop for a while, so a block only keeps a soak time from ending.
      const { isBlocked, runsUnsubscribed } = application;
      const isHealthy = (isBlocked ? this.#status : status)?.isHealthy ?? runsUnsubscribed;
      this.#subscription?.setBlocked(isBlocked);
      this.#subscription?.setHealthy(isHealthy && !this.#isChanging);
      if (status?.declaration !== undefined) this.#subscription?.declare?.(status.declaration);
      if (status?.flags?.length) this.#countFlags(status.flags);
      for (const requests of status?.requests ?? []) this.#subscription?.countRequest(...requests);
      await this.#own.connection.clock.sleep(STATUS_MS);
    }
    if (this.#isChanging || this.#application !== application || this.#stopping.signal.aborted) return;
    if (application.exitCode !== 0)
      await this.#subscription?.rejectCandidate(`the application exited with ${application.exitCode}`);
    if (this.#application === application)
      this.#stopping.abort(new Error(`the application exited with ${application.exitCode}; see its log`));
  }
}
