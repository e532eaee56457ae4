import { Program } from '../../world/program.js';
import type { Launched } from '../../world/scheduler.js';
import { type ConnectedStart, exitAfter } from './start.js';

const RETRY_MS = 1000;
const HEARTBEAT_MS = 5000;
const FAILING = { error: 'the checks fail' };

export interface Received {
  readonly revision: string;
  readonly values: Readonly<Record<string, unknown>>;
}

export interface Verdict {
  readonly revision: string;
  readonly error?: string;
}

/** One protocol, as a program in any language speaks it. Each method rejects if the platform fails. */
export interface RawProtocol {
  /** Passes on configurations until the connection ends. `lastSeen` is the revision of the last one. */
  follow(url: string, lastSeen: string | undefined, receive: (config: Received) => void): Promise<void>;
  acknowledge(url: string, verdict: Verdict): Promise<void>;
  /** It is called every 5 s, and need not succeed. */
  heartbeat?(url: string): Promise<void>;
  /** Ends `follow` too. */
  leave(url: string): Promise<void>;
}

/** A simple, correct client: it reconnects, repeats its verdict until a platform has it, and goes back if its checks fail. */
export class RawSubscriber implements Launched {
  readonly program: Program;
  readonly #start: ConnectedStart;
  readonly #protocol: RawProtocol;
  /** Whether a load balancer sends each of its requests to the next platform. */
  readonly #isBalanced: boolean;
  #attempt = 0;
  #verdictCount = 0;
  #lastSeen: string | undefined;
  /** What it has applied and not taken back, oldest first. */
  readonly #applied: Received[] = [];
  #rejection: Verdict | undefined;
  #isReportDue = false;
  #isReporting = false;
  #isStopped = false;

  constructor(start: ConnectedStart, protocol: RawProtocol) {
    this.#start = start;
    this.#protocol = protocol;
    this.program = new Program(start.world, start.process, {
      crash: start.exit,
      healthChanged: (isHealthy) => (isHealthy ? undefined : this.#retract()),
    });
    this.#isBalanced = start.dice.chance(0.5);
    start.world.spawn(this.#follow());
    if (protocol.heartbeat !== undefined) start.world.spawn(this.#keepPresent());
  }

  stop(): void {
    this.#isStopped = true;
    exitAfter(
      this.#start,
      this.program,
      this.#protocol.leave(this.#url).catch(() => undefined),
    );
  }

  get #url(): string {
    const { urls } = this.#start;
    return urls[this.#attempt % urls.length]!;
  }

  #urlOf(requestCount: number): string {
    const { urls } = this.#start;
    return this.#isBalanced ? urls[requestCount % urls.length]! : this.#url;
  }

  async #keepPresent(): Promise<void> {
    for (let count = 0; ; count += 1) {
      await this.#start.host.clock.sleep(HEARTBEAT_MS);
      if (!this.#isActive) return;
      this.#protocol.heartbeat!(this.#urlOf(count)).catch(() => undefined);
    }
  }

  get #running(): Received | undefined {
    return this.#applied.at(-1);
  }

  get #isActive(): boolean {
    return !this.#isStopped && !this.#start.host.hasCrashed;
  }

  async #follow(): Promise<void> {
    while (this.#isActive) {
      await this.#protocol.follow(this.#url, this.#lastSeen, (config) => this.#receive(config)).catch(() => undefined);
      this.#attempt += 1;
      await this.#start.host.clock.sleep(RETRY_MS);
    }
  }

  #receive(config: Received): void {
    if (!this.#isActive) return;
    const { revision, values } = config;
    this.#lastSeen = revision;
    if (revision !== this.#rejection?.revision) {
      const error = this.program.objection(values);
      this.#rejection = error === undefined ? undefined : { revision, error };
      if (error === undefined && revision !== this.#running?.revision) {
        this.#applied.push(config);
        this.program.run(values);
      }
      if (!this.program.isHealthy) this.#retract();
    }
    this.#report();
  }

  #retract(): void {
    this.#rejection = { revision: this.#running!.revision, ...FAILING };
    while (!this.program.isHealthy && this.#applied.length > 1) {
      this.#applied.pop();
      this.program.run(this.#running!.values);
    }
    this.#report();
  }

  #report(): void {
    this.#isReportDue = true;
    if (!this.#isReporting) this.#start.world.spawn(this.#keepReporting());
  }

  /** Sends the verdicts that are due. The acknowledgement goes before the rejection, because it would clear the rejection. */
  async #keepReporting(): Promise<void> {
    this.#isReporting = true;
    while (this.#isReportDue && this.#isActive) {
      this.#isReportDue = false;
      const revision = this.#running?.revision;
      const isHealthy = this.program.isHealthy;
      const rejection = this.#rejection;
      // An error alone says that the last acknowledged release still runs, which is false if the client has gone back in vain.
      const hasGoneBackInVain = !isHealthy && rejection !== undefined && rejection.revision !== revision;
      try {
        if (revision !== undefined && hasGoneBackInVain)
          await this.#protocol.acknowledge(this.#urlOf(this.#verdictCount++), { revision });
        if (revision !== undefined)
          await this.#protocol.acknowledge(this.#urlOf(this.#verdictCount++), { revision, ...(!isHealthy && FAILING) });
        if (rejection !== undefined && isHealthy && this.#isActive)
          await this.#protocol.acknowledge(this.#urlOf(this.#verdictCount++), rejection);
      } catch {
        this.#isReportDue = true;
        await this.#start.host.clock.sleep(RETRY_MS);
      }
    }
    this.#isReporting = false;
  }
}
