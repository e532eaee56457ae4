import type { TestHost, TestHostOptions } from '@corral/client/testing';
import { TestCluster } from '@corral/platform/testing';
import { EventEmitter } from 'node:events';
import type { KnownLimit } from '../known-limits.js';
import { Dice } from './dice.js';
import type { WorldEvents } from './events.js';
import { verdictOf } from './excuses.js';
import type { Interval } from './interval.js';
import { drawPlan, type Plan, workloadOf } from './plan.js';
import type { Endpoint, Machine } from './process.js';
import type { Program } from './program.js';
import type { Content } from './release.js';
import { Truth } from './truth.js';
import type { Violation } from './violation.js';

/** Messages arrive at multiples of this time, so that many share one step of the simulation. */
const ARRIVAL_GRID_MS = 10;
const MACHINE_COUNT = 3;
/** The multiplier of Fibonacci hashing, which gives neighbouring moments unrelated seeds. */
const GOLDEN_RATIO = 0x9e3779b1;

export const keyOf = ({ address, port }: Endpoint): string => `${address}:${port}`;

/** What all actors of a run share: the cluster, the time, the truth and the history. */
export class World {
  readonly cluster: TestCluster;
  readonly dice: Dice;
  readonly plan: Plan;
  readonly truth: Truth;
  readonly machines: readonly Machine[];
  /** The program that has listened last at each endpoint, by `keyOf`. */
  readonly programs = new Map<string, Program>();
  /** Everything that was ever published, by its id. */
  readonly contents = new Map<string, Content>();
  /** The contents that have harmed a program. */
  readonly struck = new Set<Content>();
  /** How often the dependency of the application `web` has moved. Each move is an incident, which only a release ends. */
  dependencyMoves = 0;
  readonly events = new EventEmitter<WorldEvents>();
  readonly history: string[] = [];
  /** How much the run has exercised, by what is counted. */
  readonly counts: Record<string, number> = {};
  /** How many judgements each known limit has saved from failing. */
  readonly limits: Partial<Record<KnownLimit, number>> = {};
  /** Once this is set, no known limit excuses a violation. */
  isStrict = false;
  /** Rejects with the first error that ends the run. */
  readonly failed: Promise<never>;
  fail!: (error: unknown) => void;
  /** Ends the run. */
  onViolation: (violation: Violation) => void = (violation) => this.fail(violation);
  readonly #startMs: number;

  /** `change` is for a measurement, which needs a fleet of its own. */
  constructor(seed: number, change: (plan: Plan) => Plan = (plan) => plan) {
    this.dice = new Dice(seed);
    this.plan = change(drawPlan(workloadOf(seed), this.dice.fork()));
    this.truth = new Truth(this.plan.applications, this.plan.stages);
    const { members } = this.plan;
    this.machines = Array.from({ length: MACHINE_COUNT }, (_, index) => ({
      // The simulated ensemble lists its members as member-1, member-2 and member-3.
      name: `${members === 'on the machines' ? 'member' : 'host'}-${index + 1}`,
      address: `127.0.2.${index + 1}`,
      memberId: members === 'apart' ? undefined : index + 1,
      downtimes: [],
      evacuations: [],
    }));
    const memberHosts = this.machines.map(({ address, memberId, name }, index) =>
      memberId === undefined ? { name: `server-${index + 1}`, addresses: [] } : { name, addresses: [address] },
    );
    this.cluster = new TestCluster({ memberHosts, seed });
    this.#startMs = this.cluster.clock.nowMs();
    this.failed = new Promise((_resolve, reject) => (this.fail = reject));
  }

  get nowMs(): number {
    return this.cluster.clock.nowMs() - this.#startMs;
  }

  /** An interval that begins now and has no end yet. */
  fromNow(): Interval {
    return { fromMs: this.nowMs, toMs: Infinity };
  }

  log(line: string): void {
    this.history.push(`${(this.nowMs / 1000).toFixed(3).padStart(8)}  ${line}`);
  }

  count(what: string, more = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + more;
  }

  sleep(durationMs: number): Promise<void> {
    return this.cluster.clock.sleep(durationMs);
  }

  /** Polls as a person or an orchestrator would. Resolves with whether the condition held in time. */
  async until(isTrue: () => boolean, limitMs: number, everyMs = 500): Promise<boolean> {
    for (const endMs = this.nowMs + limitMs; !isTrue(); await this.sleep(everyMs))
      if (this.nowMs >= endMs) return false;
    return true;
  }

  /** Runs an actor in the background. Its error ends the run. */
  spawn(actor: Promise<unknown>): void {
    actor.catch(this.fail);
  }

  /** Runs a judge, which throws a `Violation` if a promise is broken, and counts the known limits that it needed. */
  judge(check: () => void): void {
    try {
      const { excused, violation } = verdictOf(check, this.isStrict);
      for (const [limit, { message }] of excused) {
        if (this.limits[limit] === undefined) this.log(`KNOWN LIMIT ${limit}: ${message}`);
        this.limits[limit] = (this.limits[limit] ?? 0) + 1;
      }
      if (violation !== undefined) this.onViolation(violation);
    } catch (error) {
      this.fail(error);
    }
  }

  drawSkewMs(dice: Dice): number {
    return dice.between(-this.plan.skewMsMax, this.plan.skewMsMax);
  }

  /** The clocks and the network of one more host. */
  drawHostOptions(dice: Dice): TestHostOptions {
    const { driftMax, latencyMsMax } = this.plan;
    const hostNumber = dice.between(0, 2 ** 30);
    // The travel time depends only on the host and the moment. If each message drew a number, one more chunk from Node's streams,
    // which do not run in virtual time, would change the rest of the run.
    const drawLatencyMs = (): number => {
      const arrivalMs =
        this.nowMs + new Dice(hostNumber ^ Math.imul(Math.ceil(this.nowMs), GOLDEN_RATIO)).between(1, latencyMsMax);
      return Math.ceil(arrivalMs / ARRIVAL_GRID_MS) * ARRIVAL_GRID_MS - this.nowMs;
    };
    return {
      wallClockOffsetMs: this.drawSkewMs(dice),
      clockRate: 1 + (driftMax * dice.between(-10, 10)) / 10,
      drawLatencyMs: latencyMsMax === 0 ? undefined : drawLatencyMs,
    };
  }

  newHost(dice: Dice): TestHost {
    return this.cluster.host(this.drawHostOptions(dice));
  }
}
