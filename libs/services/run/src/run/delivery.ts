import type { ApplyOutcome, RejectionReason } from '@corral/live-config';
import { withdrawalOf } from '@corral/live-config/internal';
import { Backoff, messageOf } from '@corral/primitives';
import { Environment, type Stagger, type Variables } from '@corral/sdk/internal';
import { pauseUnlessAborted, withLimit } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import type { KeptKeys } from './kept-keys.js';
import { isStalledByReload } from './known-programs.js';
import type { RunOptions } from './options.js';
import type { Discovery, Subject } from './output/discovery.js';
import { rehearseWrite } from './output/file-writing.js';
import type { Output, Outputs } from './output/outputs.js';
import { withoutSecrets } from './output/secrets.js';
import type { ErrorSources, Program } from './program.js';
import type { RejectionRetry } from './rejection-retry.js';
import { numbersOf, type Release, type ReleaseTarget } from './release.js';
import { Reloader } from './reload/reloader.js';
import { RELOADING } from './reload/reloading-instance.js';

const SIDECAR_POLL_MS = 250;
/** Calls outlast a shorter stall in the listen queue, so taking turns would only delay the release. */
const STALL_MS_MIN = 2000;
/**
 * nginx and HAProxy keep serving their old configuration after a failed reload, and say so only in their logs. HAProxy also prints
 * `[ALERT]` for a backend without servers, so its alerts count only if they name a failed start.
 */
const ERROR_PATTERN = /\[emerg\]|Loading failure!|\[ALERT\].*(?:cannot bind|parsing \[|Fatal errors)/;

export interface DeliveryParts {
  readonly options: Pick<
    RunOptions,
    | 'check'
    | 'command'
    | 'config'
    | 'confirm'
    | 'errorPattern'
    | 'host'
    | 'logger'
    | 'maxUnavailable'
    | 'once'
    | 'reload'
    | 'timing'
  >;
  readonly outputs: Outputs;
  readonly discovery: Pick<Discovery, 'loadedFirst' | 'rendering'>;
  readonly program: Program;
  readonly stagger: Stagger;
  readonly rejectionRetry: RejectionRetry;
  readonly keptKeys: KeptKeys;
  /** This signal aborts when the run begins to shut down. Nothing is started or restarted after that. */
  readonly stopping: AbortSignal;
  /** Aborts when the drain is over. Until then, a proxy still needs its list of instances updated. */
  readonly drained: AbortSignal;
}

interface ChangeSignals {
  /** A release has this signal, which aborts when a newer one replaces it. */
  readonly superseded?: AbortSignal;
  /** A change of instances has this signal, which aborts when a failover group has a new active. */
  readonly takeover?: AbortSignal;
}

/** Puts releases and changes of instances into effect, one at a time. A change that the program does not survive is undone. */
export class Delivery implements ReleaseTarget {
  readonly #parts: DeliveryParts;
  readonly #backoff: Backoff;
  readonly #reloader: Reloader;
  readonly #environment = new Environment(process.env);
  /** Why the release in force does not count as applied: it has changed a variable that the environment hides. */
  hiddenChange: RejectionReason | undefined;
  /** The release and variables with which the program runs. They are absent before its start. */
  #current: { readonly release: Release; readonly variables: Variables } | undefined;
  /** Whether the program is known to have loaded the files in place. */
  #outcome: ApplyOutcome = 'delivered';
  /** What the last validation accepted. */
  #validated: { readonly revision: string; readonly output: Output } | undefined;
  /**
   * The errors of failed starts, by revision. Another source may offer the same release again, and the program is started on each release
   * only once.
   */
  readonly #failedStarts = new Map<string, unknown>();
  #queue: Promise<unknown> = Promise.resolve();
  #queued = 0;
  #isRefreshQueued = false;
  /** Aborts when a failover group has a new active, and is replaced when the refresh for that begins. */
  #takeover = new AbortController();
  #retry: unknown;
  #hasBegun = false;
  /** Whether the program has failed since the last change, so that a reload may not be enough to restore it. */
  #hasFailed = false;

  constructor(parts: DeliveryParts) {
    this.#parts = parts;
    this.#backoff = new Backoff({ minMs: 1000, maxMs: 60_000 }, parts.options.host.random);
    this.#reloader = new Reloader(parts.options, parts.program);
  }

  /** Whether a release has been valid, so that the start no longer waits for Corral. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  get keptKeys(): KeptKeys {
    return this.#parts.keptKeys;
  }

  get #isSlowToReload(): boolean {
    const { options, program } = this.#parts;
    return isStalledByReload(options) && program.loadMs >= STALL_MS_MIN;
  }

  get #reloadsInTurn(): boolean {
    const { maxUnavailable } = this.#parts.options;
    return this.#isSlowToReload && !('percent' in maxUnavailable && maxUnavailable.percent >= 100);
  }

  /** Whether the program leaves service to load new files. */
  get drainsToLoad(): boolean {
    return this.#parts.options.reload.kind === 'restart' || this.#reloadsInTurn;
  }

  /** Whether the program has a key that the release lacks, and that only a restart by this run takes away. */
  #wouldKeepKeys(release: Release): boolean {
    const { keptKeys, options } = this.#parts;
    return options.command !== undefined && keptKeys.keptBeside(release).length > 0;
  }

  async validate(release: Release): Promise<void> {
    const { outputs, rejectionRetry, stopping } = this.#parts;
    const subjects = new Set<Subject>();
    try {
      const output = await outputs.prepare(release, stopping, subjects);
      // The write is rehearsed now, because a rejection at this point is retried and has not disturbed the program.
      if (this.#current !== undefined && outputs.differ(output)) output.files.forEach(rehearseWrite);
      this.#validated = { revision: release.revision, output };
    } catch (error) {
      rejectionRetry.rejected(release.revision, subjects);
      rethrow(error, release);
    }
  }

  apply(release: Release, superseded: AbortSignal): Promise<ApplyOutcome> {
    const { options, stopping } = this.#parts;
    return this.#enqueue(async () => {
      stopping.throwIfAborted();
      const before = this.#current?.release;
      if (before === undefined) await this.#start(release, superseded);
      else if (options.once) throw new Error('the configuration is delivered only once');
      else await this.#change(release, stopping, { superseded });
      this.#parts.discovery.loadedFirst(this.#outcome === 'applied');
      if (options.config === undefined || before?.revision === release.revision) return this.#outcome;
      if (release.revision === '0.0') options.logger('warn', 'the application has no configuration yet');
      else options.logger('info', `${this.#outcome} configuration release`, { revision: release.revision });
      return this.#outcome;
    }).catch((error: unknown) => {
      if (this.#current !== undefined) this.#parts.keptKeys.settle(this.#current.release);
      // The restart needs a turn, for which the rejection must not wait.
      if (this.#current !== undefined && this.#wouldKeepKeys(this.#current.release)) this.refresh();
      if (error === superseded.reason) throw error;
      return rethrow(error, release);
    });
  }

  /** Puts the current release into effect again, as when what its templates list has changed. */
  refresh(isTakeover = false): void {
    const { drained, options, stopping } = this.#parts;
    if (isTakeover) this.#takeover.abort();
    if (this.#isRefreshQueued || options.once) return;
    this.#isRefreshQueued = true;
    options.host.clock.clearTimeout(this.#retry);
    const signal = options.reload.kind === 'restart' ? stopping : drained;
    void this.#enqueue(async () => {
      // Changes that arrive during this wait go into the same reload.
      await this.#reloader.waitForInterval(signal);
      this.#isRefreshQueued = false;
      const takeover = this.#takeover.signal;
      if (takeover.aborted) this.#takeover = new AbortController();
      const release = this.#current?.release;
      const loaded = this.#parts.discovery.rendering();
      if (signal.aborted) return loaded(false);
      if (release === undefined) return;
      try {
        await this.#change(release, signal, { takeover });
        loaded(this.#outcome === 'applied');
        this.#backoff.reset();
      } catch (cause) {
        // A takeover that has ended the wait for a turn has queued the next refresh.
        if (signal.aborted || (takeover.aborted && cause === takeover.reason)) return;
        const error = withoutSecrets(messageOf(cause), release);
        options.logger('warn', 'failed to apply a change of instances; keeping the previous files', { error });
        // Repeated restarts would do more harm than an outdated list.
        if (options.reload.kind === 'restart') return;
        this.#retry = options.host.clock.background.setTimeout(() => this.refresh(), this.#backoff.nextDelayMs());
      }
    });
  }

  /**
   * Describes why the program has failed, for the rejection of its release. Returns `undefined` during a change, because the change handles
   * the failure itself.
   */
  async explain(reason: string): Promise<string | undefined> {
    const release = this.#current?.release;
    if (release === undefined || this.#queued > 0) return undefined;
    this.#hasFailed = true;
    return withoutSecrets((await this.#parts.program.errorWith(reason)).message, release);
  }

  /** Resolves when no change is in progress. */
  idle(): Promise<unknown> {
    return this.#queue;
  }

  #enqueue<T>(change: () => Promise<T>): Promise<T> {
    this.#queued += 1;
    const done = this.#queue.then(change).finally(() => {
      this.#queued -= 1;
      // The subscription reports the outcome of the change, unless it is closing.
      if (!this.#parts.stopping.aborted) this.#parts.program.clearFault();
    });
    this.#queue = done.catch(() => undefined);
    return done;
  }

  async #start(release: Release, superseded: AbortSignal): Promise<void> {
    const { options, outputs, program, stopping } = this.#parts;
    if (this.#failedStarts.has(release.revision)) throw this.#failedStarts.get(release.revision);
    // A subscription would deliver the first release later, but a single delivery would leave an empty file that nothing corrects.
    if (options.once && options.config !== undefined && release.revision === '0.0') {
      throw new Error('the application has no configuration; check --config');
    }
    const output = await outputs.prepare(release, stopping);
    stopping.throwIfAborted();
    this.#hasBegun = true;
    try {
      if (options.once || options.command !== undefined) await this.#startProcess(release, output, superseded);
      else await this.#attach(release, output, superseded);
    } catch (error) {
      if (error !== superseded.reason) this.#failedStarts.set(release.revision, error);
      throw error;
    }
    this.#current = { release, variables: output.variables };
    this.#parts.keptKeys.settle(release);
    if (!stopping.aborted) void program.enter();
  }

  /** The variables of the release in force for which the environment has another value. */
  get hiddenVariables(): string[] {
    return this.#environment.hidden(this.#current?.variables ?? {});
  }

  async #startProcess(release: Release, output: Output, superseded: AbortSignal): Promise<void> {
    const { options, outputs, program, stopping } = this.#parts;
    const restore = outputs.write(output);
    this.#environment.logHidden(output.variables, options.logger);
    program.start(output.variables);
    if (options.command !== undefined) this.#outcome = 'applied';
    if (options.once) return;
    if (options.config === undefined) {
      // A reload signal would end a process that has not installed its handler yet.
      return options.reload.kind === 'signal'
        ? pauseUnlessAborted(options.host.clock, options.timing.minHealthyMs, stopping)
        : undefined;
    }
    try {
      await this.#confirmStart(program.canFallBack ? superseded : undefined, () => this.#catchUp(release));
    } catch (error) {
      // A short command that has finished its work has not failed.
      if (program.hasFinished) return;
      if (stopping.aborted || !program.canFallBack) throw error;
      await program.stop();
      restore();
      throw error;
    }
  }

  /**
   * Applies a queued change of instances during the start, because a starting proxy may become healthy only when its files list a backend.
   * A failure is left to the queued refresh to report.
   */
  async #catchUp(release: Release): Promise<void> {
    const { options, outputs, stopping } = this.#parts;
    if (!this.#isRefreshQueued || options.reload.kind === 'restart') return;
    const output = await outputs.prepare(release, stopping).catch(() => undefined);
    if (output === undefined || !outputs.differ(output)) return;
    const restore = outputs.write(output);
    await this.#reloader.reload({ checksum: output.checksum }, stopping).catch(restore);
  }

  /** Starts a run as a sidecar. A program that is not up yet may be waiting for the files, so they are kept current and never undone. */
  async #attach(release: Release, first: Output, superseded: AbortSignal): Promise<void> {
    const { options, outputs, program, stopping } = this.#parts;
    const isUp = options.check === undefined ? outputs.exist() : (await program.failure(stopping)) === undefined;
    // The sidecar before this one may have ended between its write and its reload.
    const needsReload = options.confirm !== undefined || outputs.differ(first);
    if (isUp) return needsReload ? this.#reload(first, stopping, superseded) : void outputs.write(first);
    if (options.check !== undefined) options.logger('info', 'waiting for the program to become healthy');
    let hasWritten = false;
    for (let output = first; ; output = await outputs.prepare(release, stopping).catch(() => output)) {
      hasWritten ||= outputs.differ(output);
      outputs.write(output);
      if ((await program.failure(stopping)) === undefined) break;
      await pauseUnlessAborted(options.host.clock, SIDECAR_POLL_MS, stopping, superseded);
      stopping.throwIfAborted();
      superseded.throwIfAborted();
    }
    if (!hasWritten && options.confirm === undefined) return;
    // The program may have started before the last write, so it is reloaded. Without a check, a failed reload only means that it is not up
    // yet.
    this.#outcome = await this.#reloader.reload({ checksum: outputs.checksum }, stopping).catch((error: unknown) => {
      if (options.check !== undefined) throw error;
      options.logger('warn', 'failed to reload; assuming that the program has not started yet', { error });
      return 'delivered' as const;
    });
    await program.confirm(this.#trial('reload'), stopping);
  }

  async #change(release: Release, signal: AbortSignal, { superseded, takeover }: ChangeSignals): Promise<void> {
    const { options, outputs, program, rejectionRetry, stagger } = this.#parts;
    const validated = superseded && this.#validated?.revision === release.revision ? this.#validated.output : undefined;
    // If instances have changed since the validation, that is no fault of the release. The queued refresh reports it.
    const prepare = (): Promise<Output> =>
      outputs.prepare(release, signal).catch((error: unknown) => validated ?? Promise.reject(error as Error));
    let output = await prepare();
    const hasNewVariables = !isDeepStrictEqual(
      ...([output, this.#current!].map(({ variables }) => this.#environment.visible(variables)) as [
        Variables,
        Variables,
      ]),
    );
    const inTurn = async (take: 'takeTurn' | 'takeTurnUnlessDrained', change: () => Promise<void>): Promise<void> => {
      const isForList = take === 'takeTurn' && takeover !== undefined;
      const loadMsMax = isForList ? this.#loadMsMax : undefined;
      const restart = { from: numbersOf(this.#current!.release), to: numbersOf(release), loadMsMax };
      const signals = [signal, ...(superseded ? [superseded] : []), ...(isForList ? [takeover] : [])];
      const endTurn = await withLimit(options.host.clock, Infinity, signals, (over) => stagger[take](restart, over));
      try {
        output = await prepare();
        await program.changing(change);
      } finally {
        await endTurn();
      }
    };
    if (program.exit !== undefined) {
      // A program that has exited serves nothing, so it need not wait for its turn to restart.
      await program.changing(() => this.#restart(output));
    } else if (this.#wouldKeepKeys(release)) {
      await inTurn('takeTurnUnlessDrained', () => this.#restart(output, superseded));
    } else if (hasNewVariables || (options.reload.kind === 'restart' && outputs.differ(output))) {
      if (superseded === undefined)
        options.logger('warn', 'a change of instances needs a restart; --upstream needs none');
      await inTurn('takeTurnUnlessDrained', () => this.#restart(output, superseded));
    } else if (outputs.differ(output)) {
      this.#parts.keptKeys.bind(release);
      // A list does not wait if the program gets no calls, or if all its calls to a former active fail.
      const mayWait = takeover === undefined || (program.isInService && !takeover.aborted);
      const needsTurn = mayWait && this.#reloadsInTurn;
      if (!needsTurn) await program.changing(() => this.#reload(output, signal, superseded));
      else await inTurn('takeTurn', () => this.#reloadOutOfService(output, signal, superseded));
    }
    // A release that changes nothing comes from a command that was run again, which must get the same answer.
    if (!isDeepStrictEqual(release.values, this.#current!.release.values))
      this.hiddenChange = this.#environment.hiddenChange(this.#current!.variables, output.variables);
    this.#hasFailed = false;
    this.#current = { release, variables: output.variables };
    this.#parts.keptKeys.settle(release);
    if (superseded !== undefined) rejectionRetry.reset();
    outputs.keepOnly(output, rejectionRetry.subjects);
  }

  /** Each step can take long, so the restart checks after each that its release is still wanted. */
  async #restart(output: Output, superseded?: AbortSignal): Promise<void> {
    const { options, outputs, program, stopping } = this.#parts;
    stopping.throwIfAborted();
    options.logger('info', 'restarting the process');
    await program.drain(stopping);
    // If a shutdown has begun, it takes over here, so that the running process gets its full drain time.
    stopping.throwIfAborted();
    if (superseded?.aborted === true && program.exit === undefined) {
      await program.enter();
      superseded.throwIfAborted();
    }
    await program.stop();
    let restore: (() => void) | undefined;
    try {
      withdrawalOf(superseded).throwIfAborted();
      restore = outputs.write(output);
      await this.#startAgain(output.variables, superseded);
    } catch (error) {
      await undo(error, async () => {
        await program.stop();
        restore?.();
        await this.#startAgain(this.#current!.variables);
      });
    }
  }

  async #startAgain(variables: Variables, superseded?: AbortSignal): Promise<void> {
    const { program, stopping } = this.#parts;
    stopping.throwIfAborted();
    program.start(variables);
    this.#parts.keptKeys.forget();
    this.#outcome = 'applied';
    try {
      await this.#confirmStart(superseded);
    } catch (error) {
      // A restored process that is slow to recover must still be registered when it has.
      if (variables === this.#current?.variables && !stopping.aborted) void program.enter();
      throw error;
    }
    await program.enter();
  }

  /** Waits until the started program is healthy, unless its release is withdrawn first. */
  #confirmStart(superseded: AbortSignal | undefined, whileFailing?: () => Promise<void>): Promise<void> {
    const { options, program, stopping } = this.#parts;
    const trial = { ...this.#trial('start'), ...(whileFailing && { whileFailing }) };
    const signals = [stopping, withdrawalOf(superseded)];
    return withLimit(options.host.clock, Infinity, signals, (signal) => program.confirm(trial, signal));
  }

  /** Sends the calls to the other replicas meanwhile. A lone replica stays registered, because a late answer is better than none. */
  async #reloadOutOfService(output: Output, signal: AbortSignal, superseded: AbortSignal | undefined): Promise<void> {
    const { program, stagger, stopping } = this.#parts;
    const isRelease = superseded !== undefined;
    const hasStandIn = await stagger.hasStandIn(signal);
    if (hasStandIn) await program.drain(stopping, isRelease ? undefined : RELOADING);
    try {
      await this.#reload(output, signal, superseded);
      if (!isRelease) await this.#awaitLoad();
    } finally {
      if (hasStandIn && !stopping.aborted) await program.enter();
    }
  }

  /** Waits until the program answers again. A failure undoes nothing and ends the wait early, because the next list may be its repair. */
  async #awaitLoad(): Promise<void> {
    const { options, program, stopping } = this.#parts;
    // Without evidence of the reload, the first checks may be answered by the old workers.
    const minHealthyMs = this.#outcome === 'applied' ? 0 : options.timing.minHealthyMs;
    await program.confirm({ minHealthyMs, timeoutMs: this.#loadMsMax }, stopping).catch(() => undefined);
  }

  /** How long a reload for a change of instances may keep its turn. */
  get #loadMsMax(): number {
    const { options, program } = this.#parts;
    return Math.min(2 * program.loadMs, options.timing.startTimeoutMs);
  }

  async #reload(output: Output, signal: AbortSignal, superseded: AbortSignal | undefined): Promise<void> {
    const { options, outputs, program } = this.#parts;
    const isRelease = superseded !== undefined;
    signal.throwIfAborted();
    const canRestart = isRelease && options.command !== undefined;
    const isBroken = canRestart && this.#hasFailed && (await program.failure(signal)) !== undefined;
    let restore: (() => void) | undefined;
    const reload = async (checksum: string | undefined, errors: ErrorSources, write?: () => void): Promise<void> => {
      this.#outcome = await this.#reloader.reload({ ...errors, checksum, write }, signal);
      // Only a release is followed by a trial. A change of instances must not hold up the next one, and an outdated list would not make the
      // program healthier.
      if (isRelease) await program.confirm({ ...this.#trial('reload'), ...errors }, signal);
    };
    try {
      const errors = { errorPattern: options.errorPattern ?? ERROR_PATTERN, readLogs: outputs.followErrorLogs() };
      await reload(output.checksum, errors, () => {
        withdrawalOf(superseded).throwIfAborted();
        restore = outputs.write(output);
      });
    } catch (error) {
      if (restore === undefined) throw error;
      this.#outcome = 'delivered';
      if (isBroken && !signal.aborted) {
        // The program had failed before, so the reload has not harmed it, but has failed to repair it.
        restore();
        return this.#restart(output, superseded);
      }
      await undo(error, async () => {
        restore?.();
        signal.throwIfAborted();
        try {
          if (program.exit === undefined) return await reload(outputs.checksum, {});
        } catch (cause) {
          // A program that still passes its check serves its callers, whatever became of the reload.
          if (!canRestart || signal.aborted || (await program.failure(signal)) === undefined) throw cause;
          options.logger('warn', 'a reload failed to restore the program; restarting it');
          await program.drain(signal);
        }
        await program.stop();
        return this.#startAgain(this.#current!.variables);
      });
    }
    if (!isRelease) options.logger('info', `${this.#outcome} a change of instances`);
  }

  #trial(after: 'start' | 'reload') {
    const { minHealthyMs, reloadTimeoutMs, startTimeoutMs } = this.#parts.options.timing;
    return {
      minHealthyMs,
      timeoutMs: after === 'start' || this.#isSlowToReload ? startTimeoutMs : reloadTimeoutMs,
    };
  }
}

/** Restores the previous state, and throws the error that made that necessary. */
async function undo(error: unknown, restore: () => Promise<void>): Promise<never> {
  try {
    await restore();
  } catch (cause) {
    throw new Error(`${messageOf(error)}; restoring failed too: ${messageOf(cause)}`, { cause });
  }
  throw error;
}

/** Rethrows an error without the release's secrets, because every viewer can read a rejection. */
function rethrow(error: unknown, release: Release): never {
  throw new Error(withoutSecrets(messageOf(error), release));
}
