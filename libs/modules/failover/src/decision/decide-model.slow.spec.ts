/** Whatever happens to a group, no candidate acts while another one may. A process that lost its session may go on acting until it is fenced. */
import assert from 'node:assert/strict';
import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { decide, type FailoverPolicy, type Step } from './decide.js';
import type { Candidate, Contender, GroupRecord, GroupState, SwitchRequest, Transition } from './group-state.js';
import { quarantineEndMs } from './quarantine.js';
import { activated, ended, NEW_GROUP, steppedDown } from './transitions.js';

const IDS = ['a', 'b', 'c'] as const;
const policy: FailoverPolicy = {
  healthyMin: 2,
  failBackAfterMs: 500,
  flapping: { failoversMax: 3, windowMs: 5000, quarantineMs: 1000, quarantineMsMax: 60_000 },
};

/** A group whose candidates do what is decided, one step at a time. */
class Model {
  #nowMs = 1000;
  #token = 0;
  readonly candidates = new Map<string, Candidate>();
  #contenders: Contender[] = [];
  #record: GroupRecord = NEW_GROUP;
  #request: SwitchRequest | undefined;
  /** Processes that may still write to the resource of the group. */
  readonly acting = new Set<string>();
  takeovers = 0;
  canFence = true;

  get state(): GroupState {
    return {
      candidates: [...this.candidates.values()],
      contenders: this.#contenders,
      record: this.#record,
      request: this.#request,
    };
  }

  join(id: string, isHealthy: boolean): void {
    const problem = isHealthy ? undefined : 'broken';
    this.candidates.set(id, { id, priority: IDS.indexOf(id as never), problem, changedAtMs: this.#nowMs });
  }

  /** The session ends. The process may not have noticed. */
  expire(id: string): void {
    this.candidates.delete(id);
    this.#contenders = this.#contenders.filter((contender) => contender.id !== id);
  }

  ask(to: string | undefined, isForced: boolean): void {
    this.#request = { to, isForced, askedBy: 'ada', token: this.#record.lastActive?.token ?? 0 };
  }

  pass(durationMs: number): void {
    this.#nowMs += durationMs;
  }

  step(): void {
    const step = decide(this.state, policy, this.#nowMs);
    if (!('id' in step)) return;
    // `expect` is too slow for so many steps.
    assert(step.kind === 'step-down' || this.candidates.has(step.id), `${step.id} is no candidate`);
    this.#checkHealth(step);
    if (step.kind === 'step-down') this.#stepDown(step);
    else this.#takeOver(step);
  }

  #checkHealth(step: Step): void {
    const isAutomatic =
      step.kind === 'step-down' ? step.cause === 'unhealthy' : step.kind === 'activate' && step.cause === 'crash';
    const healthy = this.state.candidates.filter(({ problem }) => problem === undefined).length;
    assert(!isAutomatic || healthy >= policy.healthyMin, `failover with ${healthy} healthy candidates`);
  }

  #stepDown({ askedBy, cause, id, to }: Extract<Step, { kind: 'step-down' }>): void {
    const isStopped = cause !== 'unhealthy';
    if (isStopped) this.acting.delete(id);
    this.#record = steppedDown(this.#record, { to, cause, askedBy, atMs: this.#nowMs }, isStopped);
    this.#contenders = this.#contenders.filter((contender) => contender.id !== id);
  }

  #takeOver(step: Extract<Step, { kind: 'fence' | 'activate' }>): void {
    const { id } = step;
    const [holder] = this.#contenders;
    if (holder === undefined) this.#contenders = [{ id, token: (this.#token += 1) }];
    // Another process is still in line: it looks at the group again, and leaves.
    else if (holder.id !== id) this.#contenders = this.#contenders.slice(1);
    else if (step.kind === 'fence' && !this.canFence) {
      this.candidates.set(id, { ...this.candidates.get(id)!, fencingError: 'no power switch' });
    } else if (step.kind === 'fence') {
      this.acting.delete(step.old.id);
      this.#record = ended(this.#record, 'fenced');
    } else {
      const active = { id, token: holder.token, sinceMs: this.#nowMs };
      this.#record = activated(this.#record, active, { ...step, endedAtMs: this.#nowMs });
      this.acting.add(id);
      this.takeovers += 1;
    }
  }
}

const id = fc.constantFrom(...IDS);
const event: fc.Arbitrary<(model: Model) => void> = fc.oneof(
  { weight: 12, arbitrary: fc.constant((model: Model) => model.step()) },
  fc.tuple(id, fc.boolean()).map(
    ([who, isHealthy]) =>
      (model: Model) =>
        model.join(who, isHealthy),
  ),
  id.map((who) => (model: Model) => model.expire(who)),
  fc.tuple(fc.option(id, { nil: undefined }), fc.boolean()).map(
    ([to, isForced]) =>
      (model: Model) =>
        model.ask(to, isForced),
  ),
  fc.boolean().map((canFence) => (model: Model) => void (model.canFence = canFence)),
  fc.integer({ min: 1, max: 3000 }).map((durationMs) => (model: Model) => model.pass(durationMs)),
);

describe('whatever happens to a group', () => {
  it('no candidate acts before the old active is fenced or has stopped, and none by itself when too few are healthy', () => {
    let takeovers = 0;
    fc.assert(
      fc.property(fc.array(event, { maxLength: 80, size: 'max' }), (events) => {
        const model = new Model();
        for (const each of IDS) model.join(each, true);
        for (const happen of events) {
          happen(model);
          assert(model.acting.size <= 1, `${[...model.acting].join(' and ')} act at the same time`);
        }
        takeovers += model.takeovers;
      }),
      { numRuns: 500 },
    );
    expect(takeovers).toBeGreaterThan(500);
  });

  it('each failover after a quarantine makes the next one longer, up to the limit', () => {
    const flapping = fc.record({
      failoversMax: fc.integer({ min: 1, max: 5 }),
      windowMs: fc.integer({ min: 1, max: 10_000 }),
      quarantineMs: fc.integer({ min: 1, max: 10_000 }),
      quarantineMsMax: fc.constant(50_000),
    });
    fc.assert(
      fc.property(flapping, fc.array(fc.nat(10_000), { minLength: 6, maxLength: 20 }), (rules, delays) => {
        const transitions: Transition[] = [];
        let nowMs = 0;
        let lastMs = 0;
        for (const delayMs of delays) {
          nowMs = Math.max(nowMs, quarantineEndMs(transitions, rules)) + (delayMs % rules.windowMs);
          transitions.push({ to: 'a', cause: 'crash', beganAtMs: nowMs, activeAtMs: nowMs });
          const quarantineMs = quarantineEndMs(transitions, rules) - nowMs;
          if (transitions.length < rules.failoversMax) expect(quarantineMs).toBe(-Infinity);
          else expect(quarantineMs).toBe(Math.min(lastMs === 0 ? rules.quarantineMs : 2 * lastMs, 50_000));
          lastMs = Math.max(quarantineMs, 0);
        }
      }),
    );
  });

  it('a quiet time ends the row of failovers, and so does an operator', () => {
    const { flapping } = policy;
    const at = (activeAtMs: number, cause: Transition['cause'] = 'crash'): Transition => ({
      to: 'a',
      cause,
      beganAtMs: 0,
      activeAtMs,
    });
    expect(quarantineEndMs([at(0), at(10), at(20)], flapping)).toBe(1020);
    expect(quarantineEndMs([at(0), at(10), at(5011)], flapping)).toBe(-Infinity);
    expect(quarantineEndMs([at(0), at(10), at(20), at(30, 'failover')], flapping)).toBe(-Infinity);
  });
});
