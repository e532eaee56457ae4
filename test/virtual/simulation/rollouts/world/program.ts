import { InvariantViolationError } from '../../checkers/invariant-violation.js';
import { type Config, type Content, describeProcess, flawFor, isOpen, type Process } from '../truth/truth.js';
import type { World } from './world.js';

/** What a program does to its surroundings. */
export interface ProgramEffects {
  readonly crash: () => void;
  readonly healthChanged: (isHealthy: boolean) => void;
}

/** The application code of a process. It suffers the flaws of what it runs, and writes what it runs into the truth. */
export class Program {
  readonly #world: World;
  readonly #process: Process;
  readonly #effects: ProgramEffects;
  readonly #detectionMs: number;
  /** For each content that it runs, the timer of its flaw. */
  readonly #timers = new Map<Content, unknown>();
  /** Why its checks fail. */
  readonly #ailments = new Set<Content | 'environment'>();
  #config: Config | undefined;
  #isEnded = false;

  /** `detectionMs`: how long its monitor may take to notice failing checks. */
  constructor(world: World, process: Process, effects: ProgramEffects, detectionMs = 0) {
    this.#world = world;
    this.#process = process;
    this.#effects = effects;
    this.#detectionMs = detectionMs;
  }

  get isHealthy(): boolean {
    return this.#ailments.size === 0;
  }

  /** Why it rejects these values, if it does. */
  objection(values: Readonly<Record<string, unknown>>): string | undefined {
    const config = this.#configOf(values);
    const { application, rejections } = this.#process;
    const bad = [config.own, config.defaults].find((content) => flawFor(content, application)?.kind === 'rejected');
    if (bad === undefined) return undefined;
    rejections.push({ config, atMs: this.#world.nowMs });
    this.#log(`rejects ${bad.id}`);
    return `${bad.id} is invalid`;
  }

  run(values: Readonly<Record<string, unknown>>): void {
    const config = this.#configOf(values);
    if (this.#isEnded || (config.own === this.#config?.own && config.defaults === this.#config.defaults)) return;
    const { cluster, truth } = this.#world;
    const run = { ...this.#world.fromNow(), config, isReload: this.#config !== undefined };
    if (run.isReload) this.#process.runs.at(-1)!.toMs = run.fromMs;
    this.#config = config;
    this.#process.runs.push(run);
    truth.facts.push({ kind: 'began-to-run', process: this.#process, run });
    this.#log(`runs ${config.own.id} with ${config.defaults.id}`);
    const contents = [config.own, config.defaults];
    for (const [content, timer] of this.#timers) {
      if (contents.includes(content)) continue;
      cluster.clock.clearTimeout(timer);
      this.#timers.delete(content);
      this.setAiling(content, false);
    }
    for (const content of contents) {
      const flaw = flawFor(content, this.#process.application);
      if (flaw === undefined || this.#timers.has(content)) continue;
      const strike = (): void => (flaw.kind === 'crashes' ? this.#crash(content) : this.setAiling(content, true));
      this.#timers.set(content, cluster.clock.setTimeout(strike, flaw.afterMs));
    }
  }

  setAiling(cause: Content | 'environment', isAiling: boolean): void {
    const wasHealthy = this.isHealthy;
    if (isAiling) this.#ailments.add(cause);
    else this.#ailments.delete(cause);
    if (this.#isEnded || wasHealthy === this.isHealthy) return;
    if (isAiling) this.#process.illnesses.push({ fromMs: this.#world.nowMs + this.#detectionMs, toMs: Infinity });
    else this.#endIllness();
    this.#log(
      isAiling
        ? `fails its checks because of ${typeof cause === 'string' ? `its ${cause}` : cause.id}`
        : 'passes its checks',
    );
    this.#effects.healthChanged(this.isHealthy);
  }

  #crash(cause: Content): void {
    if (this.#isEnded) return;
    this.#log(`crashes because of ${cause.id}`);
    this.#process.runs.at(-1)!.crashedBy = cause;
    this.end();
    this.#effects.crash();
  }

  /** The flaws of what it runs now will not strike. */
  disarm(): void {
    for (const timer of this.#timers.values()) this.#world.cluster.clock.clearTimeout(timer);
  }

  end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.disarm();
    if (this.#config !== undefined) this.#process.runs.at(-1)!.toMs = this.#world.nowMs;
    this.#endIllness();
  }

  #endIllness(): void {
    const { illnesses } = this.#process;
    if (!isOpen(illnesses.at(-1))) return;
    // One that ended before it had to be noticed may still have been.
    const { fromMs } = illnesses.pop()!;
    illnesses.push({ fromMs: Math.min(fromMs, this.#world.nowMs), toMs: this.#world.nowMs });
  }

  #configOf({ defaults, own }: Readonly<Record<string, unknown>>): Config {
    const contentOf = (id: unknown): Content => {
      const content = this.#world.contents.get(String(id));
      if (content !== undefined) return content;
      const error = new InvariantViolationError(
        'Selection',
        `${describeProcess(this.#process)} got ${String(id)}, which was never published`,
      );
      this.#world.fail(error);
      throw error;
    };
    return { own: contentOf(own), defaults: contentOf(defaults) };
  }

  #log(what: string): void {
    this.#world.log(`  ${describeProcess(this.#process)} ${what}`);
  }
}
