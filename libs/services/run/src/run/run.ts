import type { ConfigSubscriptionHandle, SubscribedConfig } from '@corral/api';
import { TrafficMeter } from '@corral/api/internal';
import { uuidFrom } from '@corral/client/internal';
import { messageOf } from '@corral/primitives';
import { type Probe, UnhealthyStatusError } from '@corral/probes';
import { newIncarnation } from '@corral/recipes/internal';
import { checkNamesAreMeant, LaneClaim, profilesInLane, Stagger } from '@corral/sdk/internal';
import { endsWithin, type HostClock, pauseUnlessAborted } from '@corral/timing';
import { constants } from 'node:os';
import type { StartedProcess } from '../process/processes.js';
import { isKeyboardSignal } from '../process/signals.js';
import type { ProcessExit } from '../process/supervised-process.js';
import { Delivery } from './delivery.js';
import { RunFailedError } from './errors.js';
import { awaitFreePort } from './free-port.js';
import { KeptKeys } from './kept-keys.js';
import { stopSignalsOf } from './known-programs.js';
import type { Companion, ConfigSpec, RunOptions } from './options.js';
import { Discovery } from './output/discovery.js';
import { Outputs } from './output/outputs.js';
import { activityOf, drainFieldsOf } from './program-activity.js';
import { failureOf, ProgramMonitor } from './program-monitor.js';
import { Program } from './program.js';
import { Registrar } from './registrar.js';
import { RejectionRetry } from './rejection-retry.js';
import { deliverTo, type Release, revisionOf } from './release.js';
import { RequestScraper } from './request-scraper.js';
import { StalenessLog } from './staleness-log.js';

const NO_RELEASE: Release = { revision: '0.0', values: {}, documents: {} };
const CLOSE_MS_MAX = 3000;
const COMPANION_POLL_MS = 100;

/** The life cycle of one `corral run`: start, wait for a reason to stop, shut down gracefully. */
export class Run {
  readonly #options: RunOptions;
  /** The check as it was given, without those of the companions. */
  readonly #programCheck: Probe | undefined;
  readonly #staleness: StalenessLog;
  readonly #clock: HostClock;
  readonly #sharesTerminal: boolean;
  readonly #isServer: boolean;
  readonly #incarnation: string;
  readonly #stopping = new AbortController();
  readonly #drained = new AbortController();
  readonly #companions: StartedProcess[] = [];
  readonly #traffic = new TrafficMeter(() => this.#clock.nowMs());
  #registrar: Registrar | undefined;
  #claim: LaneClaim | undefined;
  #discovery: Discovery | undefined;
  #monitor: ProgramMonitor | undefined;
  #program: Program | undefined;
  #delivery: Delivery | undefined;
  #subscription: ConfigSubscriptionHandle | undefined;
  #stopSignal: NodeJS.Signals | undefined;
  #failure: RunFailedError | undefined;
  #isStarted = false;
  #isInterrupted = false;
  #isHealthy = false;
  #checkCount = 0;

  constructor(options: RunOptions) {
    const { check, companions = [] } = options;
    const own: Probe | undefined = check && ((signal) => this.#check(check, signal));
    this.#options = { ...options, check: withCompanions(own, companions) };
    this.#programCheck = check;
    this.#isServer = (options.check ?? options.instance) !== undefined;
    this.#incarnation = options.incarnation ?? this.#newIncarnation();
    this.#staleness = new StalenessLog(options.logger);
    this.#clock = options.host.clock;
    this.#sharesTerminal = options.host.processes.isForegroundJob();
  }

  /** @throws RunFailedError */
  async toEnd(): Promise<number> {
    const { command, once } = this.#options;
    try {
      await this.#start();
    } catch (error) {
      const exit = this.#program?.exit;
      // A process that was stopped for being unhealthy did not choose its exit code.
      const isOwnExit = exit !== undefined && this.#program?.hasExitedOnTrial === true;
      this.#fail(new RunFailedError(messageOf(error), isOwnExit ? exit.code : undefined));
    }
    if (this.#program?.exit !== undefined || (once && command === undefined)) this.#stopping.abort();
    await pauseUnlessAborted(this.#clock, Infinity, this.#stopping.signal);
    const exit = await this.#shutDown();
    if (this.#failure !== undefined) throw this.#failure;
    if (exit?.hasStarted === false) throw new RunFailedError(exit.description, exit.code);
    if (exit !== undefined) return exit.code;
    const isDone = command === undefined && (this.#isStarted || !once);
    return isDone ? 0 : 128 + constants.signals[this.#stopSignal ?? 'SIGTERM'];
  }

  onSignal(signal: NodeJS.Signals): void {
    const program = this.#program?.isRunning === true ? this.#program : undefined;
    if (program !== undefined && this.#sharesTerminal && isKeyboardSignal(signal)) {
      this.#isInterrupted = true;
      return program.interrupted();
    }
    const isUnclaimed =
      signal === 'SIGQUIT' ? program === undefined : signal === 'SIGHUP' && this.#options.command === undefined;
    const isStop = isUnclaimed || stopSignalsOf(this.#options.command, this.#options.stopSignal).includes(signal);
    if (!isStop || this.#drained.signal.aborted) return program?.signal(signal);
    // A second stop signal skips the drain.
    if (this.#stopping.signal.aborted) this.#drained.abort();
    this.#stopSignal ??= signal;
    this.#stopping.abort();
  }

  async #start(): Promise<void> {
    const { config, localCopy, once, timing } = this.#options;
    const { signal } = this.#stopping;
    const delivery = (this.#delivery = await this.#assemble());
    await awaitFreePort({ ...this.#options, check: this.#programCheck }, signal);
    if (signal.aborted) return;
    await this.#startCompanions();
    if (signal.aborted) return;
    this.#subscription = config && (await this.#subscribe(config, delivery));
    this.#subscription?.setHealthy(this.#isHealthy);
    this.#subscription?.setReservations?.((taken) => ({
      restartReason: delivery.hiddenChange,
      hiddenVariables: delivery.hiddenVariables,
      ...delivery.keptKeys.reservationsOf(revisionOf(taken)),
    }));
    const started = this.#subscription?.started() ?? delivery.apply(NO_RELEASE, new AbortController().signal);
    this.#isStarted = await endsWithin(this.#clock, config ? timing.waitMs : Infinity, started, signal);
    if (!this.#isStarted && !delivery.hasBegun && !signal.aborted) {
      const cause = this.#subscription?.outage ?? 'the servers did not answer';
      const copy =
        localCopy === undefined ? 'use --local-copy to start during an outage' : 'there is no usable local copy';
      throw new Error(`got no configuration within ${timing.waitMs} ms: ${cause}; ${copy}`);
    }
    this.#isStarted ||= await endsWithin(this.#clock, Infinity, started, signal);
    if (!once) return this.#countRequests();
    await this.#subscription?.close();
    await this.#discovery?.close();
  }

  #countRequests(): void {
    const [options, subscription] = [this.#options, this.#subscription];
    if (options.metrics === undefined) return;
    const parts = {
      options,
      subscription,
      traffic: this.#traffic,
      isHealthy: () => this.#isHealthy,
      checkCount: () => this.#checkCount,
    };
    void new RequestScraper(options.metrics, parts).run(this.#stopping.signal);
  }

  #subscribe(
    { application, namespace, ...subscriber }: ConfigSpec,
    delivery: Delivery,
  ): Promise<ConfigSubscriptionHandle> {
    const { api, isGuest, keys, lane, localCopy: directory, logger, once } = this.#options;
    const localCopy = directory === undefined ? undefined : { directory };
    const logStaleness = this.#staleness.listener(this.#stopping.signal);
    let isStale = false;
    let checking: Promise<void> | undefined;
    // A mistyped name ends the run, and is no fault of the release.
    const checkNames = (first: SubscribedConfig): Promise<void> =>
      (checking ??= checkNamesAreMeant(api, this.#clock, { namespace, application, ...subscriber }, first).catch(
        (error: unknown) => this.#fail(new RunFailedError(messageOf(error))),
      ));
    // A file may be written during an outage, when every value would count as a secret.
    const { apply, validate } = deliverTo(delivery, logger, async (text, config) =>
      isStale ? text : (await subscribing).conceal(text, config),
    );
    const subscribing: Promise<ConfigSubscriptionHandle> = api.config.subscribe(
      { namespace, application },
      {
        ...subscriber,
        ...(lane !== undefined && { profiles: profilesInLane(subscriber.profiles, lane) }),
        host: this.#options.caller?.host,
        // The subscriber keeps its incarnation across the program's restarts, because a release causes those itself. `setHealthy` keeps
        // them out of the soak time.
        incarnation: this.#incarnation,
        validate: (config) => checkNames(config).then(() => validate(config)),
        apply,
        isValidationPartial: this.#options.validators.length === 0,
        keys,
        localCopy,
        logger,
        onStale: (isStaleNow) => logStaleness((isStale = isStaleNow)),
        stableOnly: once || isGuest,
      },
    );
    return subscribing;
  }

  async #assemble(): Promise<Delivery> {
    const options = this.#options;
    const { api, config, instance, logger, once } = options;
    if (instance !== undefined && options.lane !== undefined)
      this.#claim = new LaneClaim(instance, { registry: api.registry, timers: this.#clock.background, log: logger });
    // The claim precedes the program, so that the calls of its lane fail if it never comes up.
    void this.#claim?.hold();
    this.#registrar =
      instance &&
      new Registrar({
        clock: this.#clock,
        registry: api.registry,
        instance: { ...instance, ...drainFieldsOf(options) },
        traffic: options.metrics && this.#traffic,
        activity: () => activityOf(options),
        firstIncarnation: this.#incarnation,
        newIncarnation: () => this.#newIncarnation(),
        onRegistered: () => void this.#claim?.takeOver(),
        onDenied: (error) => this.#fail(new RunFailedError(`failed to register: ${messageOf(error)}`)),
        logger: (level, message, fields) => {
          const { address, id, port, service } = instance;
          logger(level, message, { service, id, address, port, ...fields });
        },
      });
    this.#monitor =
      (instance ?? config) &&
      new ProgramMonitor(this.#registrar, options, {
        onHealth: (isHealthy) => this.#setHealthy(isHealthy),
        onUnhealthy: (error) => void this.#blameCandidate(`the health check fails (${error})`),
      });
    const program = (this.#program = new Program({
      options,
      monitor: this.#monitor,
      isServer: this.#isServer,
      sharesTerminal: this.#sharesTerminal,
      keepsOutput: !once && (config !== undefined || options.files.length > 0),
      onExit: (exit) => this.#onExit(exit),
    }));
    const rejectionRetry = new RejectionRetry(options.host, () => this.#subscription?.retry());
    this.#discovery = new Discovery(
      { ...options, caller: options.caller && { ...options.caller, incarnation: this.#incarnation } },
      this.#staleness,
      {
        onChange: (isTakeover) => {
          delivery.refresh(isTakeover);
          rejectionRetry.instancesChanged();
        },
        drainsToLoad: () => delivery.drainsToLoad,
      },
    );
    const delivery: Delivery = new Delivery({
      options,
      outputs: await Outputs.load(options, this.#discovery),
      program,
      discovery: this.#discovery,
      stagger: new Stagger({ ...options, onPutOff: (kind) => this.#subscription?.setPutOff?.(kind) }),
      rejectionRetry,
      keptKeys: new KeptKeys({
        options,
        stopping: this.#stopping.signal,
        onRestart: () => this.#subscription?.applyAgain?.(),
      }),
      stopping: this.#stopping.signal,
      drained: this.#drained.signal,
    });
    return delivery;
  }

  /** A rate limiter refuses the checks of all replicas at once, so the status 429 takes none out of service, as with a platform's probes. */
  async #check(check: Probe, signal: AbortSignal): Promise<void> {
    try {
      await check(signal);
      this.#checkCount += 1;
    } catch (error) {
      const isRateLimited = error instanceof UnhealthyStatusError && error.status === 429;
      if (!isRateLimited || this.#monitor?.isInService !== true) throw error;
    }
  }

  #setHealthy(isHealthy: boolean): void {
    this.#isHealthy = isHealthy;
    this.#subscription?.setHealthy(isHealthy);
  }

  #newIncarnation(): string {
    return newIncarnation(() => uuidFrom(this.#options.host.random));
  }

  async #startCompanions(): Promise<void> {
    for (const { command, env, failure, name } of this.#options.companions ?? []) {
      // A companion runs outside the terminal's process group, so that Ctrl-C does not stop it before the program.
      const options = { env: { ...process.env, ...env }, sharesTerminal: false, endsWithSupervisor: true };
      const companion = this.#options.host.processes.start(command, options);
      this.#companions.push(companion);
      const fail = (reason: string): void => this.#fail(new RunFailedError(`cannot run without ${name}: ${reason}`));
      void companion.exited.then(({ description }) => fail(description));
      void failure?.then(fail);
    }
    await Promise.all((this.#options.companions ?? []).map((companion) => this.#untilHealthy(companion)));
  }

  async #untilHealthy({ check, name }: Companion): Promise<void> {
    const { logger, timing } = this.#options;
    const { signal } = this.#stopping;
    const endsAtMs = this.#clock.nowMs() + timing.waitMs;
    for (;;) {
      const error = await failureOf(this.#clock, check, timing.checkTimeoutMs, signal);
      if (error === undefined || signal.aborted) return;
      if (this.#clock.nowMs() >= endsAtMs)
        return logger('warn', 'starting without a healthy companion', { name, error });
      await pauseUnlessAborted(this.#clock, COMPANION_POLL_MS, signal);
    }
  }

  /** A release that is still being rolled out is blamed for a failure, even after its acknowledgement. */
  async #blameCandidate(reason: string): Promise<void> {
    if (this.#subscription === undefined || this.#options.once || this.#stopping.signal.aborted) return;
    const error = await this.#delivery?.explain(reason);
    if (error !== undefined) await this.#subscription.rejectCandidate(error);
  }

  #onExit({ code, description, hasStarted }: ProcessExit): void {
    // Blaming the release starts the program again on the previous release. That is not done for a job, which may have had its effects
    // already.
    if (this.#isStarted && !this.#program!.hasFinished && this.#program!.canFallBack && !this.#isInterrupted) {
      void this.#blameCandidate(description).finally(() => {
        if (this.#program?.isRunning !== true) this.#stopping.abort();
      });
      return;
    }
    // During the start, the delivery decides: a short command has succeeded, and a server may get an earlier release.
    const isUndecided = code === 0 || (hasStarted && this.#program!.canFallBack && !this.#isInterrupted);
    if (this.#isStarted || !isUndecided) this.#stopping.abort();
  }

  /** Only the first reason to stop counts. */
  #fail(error: RunFailedError): void {
    if (!this.#stopping.signal.aborted) this.#failure = error;
    this.#stopping.abort();
  }

  async #shutDown(): Promise<ProcessExit | undefined> {
    // A fault is reported as a failure, because after a graceful leave a rollout would hand the faulty release to the next replica.
    const isFailure = !this.#isInterrupted && this.#program?.hasFault === true;
    // The subscription closes first, so that a change that is cut short is not reported as a rejection.
    const unsubscribed = this.#subscription?.close({ isFailure }) ?? Promise.resolve();
    await this.#program?.drain(this.#drained.signal);
    this.#drained.abort();
    const saved = this.#discovery?.close();
    await this.#delivery?.idle();
    const exit = await this.#program?.stop(this.#stopSignal);
    const hasFailed = isFailure || this.#failure !== undefined;
    await Promise.all([this.#registrar?.close(), hasFailed ? this.#claim?.abandon() : this.#claim?.release()]);
    await Promise.all(this.#companions.map((each) => each.stop('SIGTERM', this.#options.timing.stopTimeoutMs)));
    await endsWithin(this.#clock, CLOSE_MS_MAX, Promise.all([unsubscribed, saved]));
    return exit;
  }
}

function withCompanions(check: Probe | undefined, companions: readonly Companion[]): Probe | undefined {
  const checks = [check, ...companions.map((companion) => companion.check)].filter((each) => each !== undefined);
  return checks.length < 2 ? checks[0] : (signal) => Promise.all(checks.map((each) => each(signal)));
}
