import type { ApplyOutcome } from '@corral/live-config';
import { messageOf } from '@corral/primitives';
import { pauseUnlessAborted } from '@corral/timing';
import { withOutput } from '../../process/output-tail.js';
import type { RunOptions } from '../options.js';
import type { ErrorSources, Program } from '../program.js';
import { type Evidence, type Inquiry, type Witness, witnessOf } from './witness-of.js';

const POLL_MS_MIN = 10;
const POLL_MS_MAX = 250;
/** A reload without evidence is repeated after this delay, which doubles with each repetition. */
const REPEAT_MS = 1000;
/** A program may show that its reload has failed before it prints the cause, as Prometheus does. The cause gets this long to arrive. */
const CAUSE_MS = 1000;

export interface ReloadSteps extends ErrorSources {
  /** Puts the files in place. It is called once the program is ready for a reload. */
  readonly write?: (() => void) | undefined;
  /** The checksum of the files. It is absent if the files are not from this run, so that there is nothing to confirm. */
  readonly checksum: string | undefined;
}

type ReloaderOptions = Pick<RunOptions, 'confirm' | 'host' | 'logger' | 'reload' | 'timing'>;

/**
 * Keeps a minimum interval between reloads, and repeats each reload until there is evidence of it. The class handles one reload at a time.
 */
export class Reloader {
  readonly #options: ReloaderOptions;
  readonly #program: Program;
  readonly #witness: Witness | undefined;
  #lastAtMs = -Infinity;

  constructor(options: ReloaderOptions, program: Program) {
    this.#options = options;
    this.#program = program;
    this.#witness = options.confirm && witnessOf(options.confirm, options.host, () => program.pid);
  }

  /** Resolves when the interval since the last reload is over, which may be at once. */
  async waitForInterval(signal: AbortSignal): Promise<void> {
    const { host, timing } = this.#options;
    const leftMs = this.#lastAtMs + timing.reloadIntervalMs - host.clock.nowMs();
    if (leftMs > 0) await pauseUnlessAborted(host.clock, leftMs, signal);
  }

  /** @throws Error if the reload has failed, or is not confirmed in time */
  async reload(steps: ReloadSteps, signal: AbortSignal): Promise<ApplyOutcome> {
    const { checksum, write } = steps;
    await this.waitForInterval(signal);
    const inquiry = checksum === undefined ? undefined : await this.#observe(signal);
    signal.throwIfAborted();
    write?.();
    await this.#trigger(signal);
    if (inquiry === undefined || checksum === undefined) return 'delivered';
    await this.#program.onTrial(() => this.#untilLoaded(() => inquiry(checksum, signal), steps, signal), signal);
    return 'applied';
  }

  async #trigger(signal: AbortSignal): Promise<void> {
    const { host, reload } = this.#options;
    if (reload.kind === 'none') return this.#program.reload(signal);
    await this.#program.reload(signal).finally(() => (this.#lastAtMs = host.clock.nowMs()));
  }

  /**
   * Observes the program before a reload. Returns `undefined` if there will be no evidence, because a lack of evidence must not keep a
   * proxy from getting its instances.
   */
  async #observe(signal: AbortSignal): Promise<Inquiry | undefined> {
    const { host, logger, timing } = this.#options;
    const startedMs = host.clock.nowMs();
    try {
      for (;;) {
        const inquiry = await this.#witness?.(signal);
        if (inquiry !== 'busy') return inquiry;
        if (host.clock.nowMs() - startedMs >= timing.startTimeoutMs) throw new Error('the program stays busy');
        await this.#poll(startedMs, signal);
      }
    } catch (error) {
      signal.throwIfAborted();
      logger('warn', 'failed to observe the program; the reload will not be confirmed', { error: messageOf(error) });
      return undefined;
    }
  }

  /** Waits for evidence of the reload. A reload does much of the work of a start, so it has the same time limit. */
  async #untilLoaded(ask: () => Promise<Evidence>, errors: ErrorSources, signal: AbortSignal): Promise<void> {
    const { host, logger, reload, timing } = this.#options;
    const startedMs = host.clock.nowMs();
    for (let repeatMs = Math.max(REPEAT_MS, timing.reloadIntervalMs); ; await this.#poll(startedMs, signal)) {
      const evidence = await ask().catch((error: unknown): Evidence => ({ kind: 'absent', reason: messageOf(error) }));
      signal.throwIfAborted();
      await this.#program.throwIfFailed(errors);
      if (evidence.kind === 'loaded') return;
      const { kind, reason } = evidence;
      const nowMs = host.clock.nowMs();
      if (kind === 'failed') {
        await pauseUnlessAborted(host.clock, CAUSE_MS, signal);
        throw withOutput(`the reload failed (${reason})`, this.#program.output);
      }
      if (nowMs - startedMs >= timing.startTimeoutMs) {
        throw withOutput(
          `the reload was not confirmed within ${timing.startTimeoutMs} ms (${reason})`,
          this.#program.output,
        );
      }
      if (kind === 'busy' || reload.kind === 'none' || nowMs - this.#lastAtMs < repeatMs) continue;
      logger('warn', 'found no evidence of the reload; repeating it');
      await this.#trigger(signal);
      repeatMs *= 2;
    }
  }

  /** Waits longer the longer the reload has taken, because most reloads take milliseconds, and a slow one is not worth frequent polls. */
  async #poll(startedMs: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.host;
    await pauseUnlessAborted(
      clock,
      Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, (clock.nowMs() - startedMs) / 2)),
      signal,
    );
    signal.throwIfAborted();
  }
}
