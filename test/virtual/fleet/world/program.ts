import { isOpen } from './interval.js';
import { describeProcess, hidesIllness, type Process } from './process.js';
import { type Config, type Content, flawFor } from './release.js';
import { Violation } from './violation.js';
import { keyOf, type World } from './world.js';

/** What a program does to its surroundings. */
export interface ProgramEffects {
  readonly crash: () => void;
  readonly healthChanged: (isHealthy: boolean) => void;
}

/** How a program answers a call. `cut` means that it ended before it had answered. */
export type Answer = 'ok' | 'cut' | 'ill' | 'not ready' | 'refused';

/** A TCP connection to a program. It carries one call at a time. */
export interface Connection {
  /** False once the program has closed the connection. */
  readonly isOpen: boolean;
  call(): Promise<Answer>;
  close(): void;
}

type Ailment = Content | 'dependency' | 'environment';

/** The application code of a process. It serves calls, suffers the flaws of what it runs, and writes all that into the truth. */
export class Program {
  readonly process: Process;
  /** Opens a connection, whose calls reach `serve`. A framework that must see the connections of its program replaces this. */
  connect: () => Connection = () => this.#connect();
  readonly #world: World;
  readonly #effects: ProgramEffects;
  readonly #detectionMs: number;
  /** The timer of the flaw of each content that the program runs. It is `undefined` while the flaw waits for a call. */
  readonly #timers = new Map<Content, unknown>();
  /** Why its checks fail. */
  readonly #ailments = new Set<Ailment>();
  readonly #calls = new Set<(answer: Answer) => void>();
  readonly #connections = new Set<Connection>();
  #config: Config | undefined;
  #port: 'closed' | 'open' | 'unopened' = 'unopened';
  #isWarm = false;
  #isEnded = false;
  #onIdle: (() => void) | undefined;

  /** `detectionMs` is how long its monitor may take to notice failing checks. */
  constructor(world: World, process: Process, effects: ProgramEffects, detectionMs = 0) {
    this.#world = world;
    this.process = process;
    this.#effects = effects;
    this.#detectionMs = detectionMs;
  }

  get isHealthy(): boolean {
    return this.#ailments.size === 0;
  }

  get isListening(): boolean {
    return this.#port === 'open';
  }

  /** How many connections the operating system would list for the program. */
  get connectionCount(): number {
    return this.#connections.size;
  }

  /** What the program's readiness endpoint answers now. */
  get readiness(): Exclude<Answer, 'cut'> {
    if (!this.isListening) return 'refused';
    return !this.#isWarm ? 'not ready' : this.isHealthy ? 'ok' : 'ill';
  }

  /** Opens the port. The program is ready when it has warmed up. */
  listen(): void {
    if (this.#port !== 'unopened') return;
    const { warmUpMs } = this.process.habits;
    const becomeWarm = (): void => {
      this.#isWarm = true;
      if (warmUpMs > 0 && this.isListening) this.#log('is ready');
      this.#noteFitness();
    };
    this.#port = 'open';
    this.#world.programs.set(keyOf(this.process), this);
    if (warmUpMs === 0) becomeWarm();
    else if (warmUpMs < Infinity) this.#world.cluster.clock.setTimeout(becomeWarm, warmUpMs);
  }

  async serve(): Promise<Answer> {
    const { readiness } = this;
    if (readiness !== 'ok') return readiness;
    for (const [content, timer] of this.#timers) if (timer === undefined) this.#arm(content);
    const { callMs } = this.process.habits;
    if (callMs === 0) return 'ok';
    return new Promise((resolve) => {
      const finish = (answer: Answer): void => {
        resolve(answer);
        if (this.#calls.delete(finish) && this.#calls.size === 0) this.#onIdle?.();
      };
      this.#calls.add(finish);
      this.#world.cluster.clock.setTimeout(() => finish('ok'), callMs);
    });
  }

  closePort(): void {
    this.#port = 'closed';
    this.#noteFitness();
  }

  /** Handles SIGTERM: closes the port, and calls `exit` when the program has finished the calls that it cares to finish. */
  terminate(exit: () => void): void {
    this.closePort();
    this.#onIdle = () => {
      this.#onIdle = undefined;
      this.end();
      exit();
    };
    if (this.#calls.size === 0 || !this.process.habits.finishesCalls) this.#onIdle();
  }

  /** Why the program rejects these values, if it does. */
  objection(values: Readonly<Record<string, unknown>>): string | undefined {
    const config = this.#configOf(values);
    const bad = [config.own, config.defaults].find((content) => flawFor(content, this.process)?.kind === 'rejected');
    if (bad === undefined) return undefined;
    this.process.rejections.push({ config, atMs: this.#world.nowMs });
    this.#log(`rejects ${bad.id}`);
    return `${bad.id} is invalid`;
  }

  run(values: Readonly<Record<string, unknown>>): void {
    const config = this.#configOf(values);
    if (this.#isEnded || (config.own === this.#config?.own && config.defaults === this.#config.defaults)) return;
    const { cluster, events } = this.#world;
    const run = { ...this.#world.fromNow(), config, isReload: this.#config !== undefined };
    if (run.isReload) this.process.runs.at(-1)!.toMs = run.fromMs;
    this.#config = config;
    this.process.runs.push(run);
    this.#log(`runs ${config.own.id} with ${config.defaults.id}`);
    events.emit('began to run', this.process, run);
    const contents = [config.own, config.defaults];
    for (const [content, timer] of this.#timers) {
      if (contents.includes(content)) continue;
      cluster.clock.clearTimeout(timer);
      this.#timers.delete(content);
      this.setAiling(content, false);
    }
    for (const content of contents) {
      const flaw = flawFor(content, this.process);
      if (flaw === undefined || this.#timers.has(content)) continue;
      if (flaw.needsCalls === true) this.#timers.set(content, undefined);
      else this.#arm(content);
    }
    this.reachDependency();
  }

  /** The program is ill for as long as its configuration names a place that its dependency has left. */
  reachDependency(): void {
    const isBehind = (this.#config?.own.dependencyMoves ?? Infinity) < this.#world.dependencyMoves;
    this.setAiling('dependency', isBehind && this.process.application === 'web');
  }

  setAiling(cause: Ailment, isAiling: boolean): void {
    const wasHealthy = this.isHealthy;
    if (isAiling) this.#ailments.add(cause);
    else this.#ailments.delete(cause);
    if (this.#isEnded || wasHealthy === this.isHealthy) return;
    if (isAiling) this.process.illnesses.push({ fromMs: this.#world.nowMs + this.#detectionMs, toMs: Infinity });
    else this.#endIllness();
    const reason = typeof cause === 'string' ? `its ${cause}` : cause.id;
    this.#log(isAiling ? `fails its checks because of ${reason}` : 'passes its checks');
    this.#noteFitness();
    this.#effects.healthChanged(this.isHealthy);
  }

  /** The flaws of what the program runs now will not strike. */
  disarm(): void {
    for (const [content, timer] of this.#timers) {
      this.#world.cluster.clock.clearTimeout(timer);
      if (timer === undefined) this.#timers.delete(content);
    }
  }

  end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#port = 'closed';
    this.#onIdle = undefined;
    this.disarm();
    if (this.#config !== undefined) this.process.runs.at(-1)!.toMs = this.#world.nowMs;
    this.#endIllness();
    this.#noteFitness();
    this.dropCalls();
  }

  dropCalls(): void {
    for (const finish of this.#calls) finish('cut');
  }

  #connect(): Connection {
    // A machine that is switched off closes nothing, so its callers still take their connections for open.
    const seemsOpen = (): boolean => this.isListening || isOpen(this.process.machine.downtimes.at(-1));
    const connection: Connection = {
      get isOpen() {
        return seemsOpen();
      },
      call: () => this.serve(),
      close: () => void this.#connections.delete(connection),
    };
    this.#connections.add(connection);
    return connection;
  }

  #arm(content: Content): void {
    const { afterMs, isRare, kind } = content.flaw!;
    const strike = (): void => {
      if (isRare === true && this.#world.struck.has(content)) return;
      this.#world.struck.add(content);
      this.#world.events.emit('harmed', this.process, content);
      // No rollout could find an illness that the program hides, so the flaw crashes such a program instead.
      if (kind === 'crashes' || hidesIllness(this.process)) this.#crash(content);
      else this.setAiling(content, true);
    };
    this.#timers.set(content, this.#world.cluster.clock.setTimeout(strike, afterMs));
  }

  #crash(cause: Content): void {
    if (this.#isEnded) return;
    this.#log(`crashes because of ${cause.id}`);
    this.process.runs.at(-1)!.crashedBy = cause;
    this.end();
    this.#effects.crash();
  }

  #noteFitness(): void {
    const { fitness } = this.process;
    const isFit = this.readiness === 'ok';
    if (isFit === isOpen(fitness.at(-1))) return;
    if (isFit) fitness.push(this.#world.fromNow());
    else if (this.#world.programs.get(keyOf(this.process)) === this) fitness.at(-1)!.toMs = this.#world.nowMs;
  }

  #endIllness(): void {
    const { illnesses } = this.process;
    if (!isOpen(illnesses.at(-1))) return;
    // An illness that ended before a monitor had to notice it may still have been noticed, so it stays on record.
    const { fromMs } = illnesses.pop()!;
    illnesses.push({ fromMs: Math.min(fromMs, this.#world.nowMs), toMs: this.#world.nowMs });
  }

  #configOf({ defaults, own }: Readonly<Record<string, unknown>>): Config {
    const contentOf = (id: unknown): Content => {
      const content = this.#world.contents.get(String(id));
      if (content !== undefined) return content;
      const what = `${describeProcess(this.process)} got ${String(id)}, which was never published`;
      const violation = new Violation('Selection', what);
      this.#world.fail(violation);
      throw violation;
    };
    return { own: contentOf(own), defaults: contentOf(defaults) };
  }

  #log(what: string): void {
    this.#world.log(`  ${describeProcess(this.process)} ${what}`);
  }
}
