import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { keysIn } from '../keys/shard-keys.js';
import type { Assignment, Ownership, Replica, Transition } from '../model/assignment.js';
import type { GroupDefinition } from '../model/group.js';
import type { ShardKeys } from '../model/shard-keys.js';
import type { StateModelName } from '../model/state-model.js';
import type { Worker } from '../model/worker.js';
import { groupOf, workersOf } from '../plan/clusters.fake.js';
import { rolesOf } from '../plan/plan-assignment.js';
import { nextTransitions } from './next-transitions.js';

/** Workers that obey their orders, one after the other. */
class Shift {
  #ownerships: Ownership[];
  readonly #keysOf = (shard: string): ShardKeys => keysIn(this.group.shards)(shard) ?? { kind: 'range', from: '' };

  constructor(
    readonly group: GroupDefinition,
    readonly workers: readonly Worker[],
    readonly assignment: Assignment,
    before: Assignment,
  ) {
    const keysOf = this.#keysOf;
    this.#ownerships = before.flatMap(({ replicas, shard }) =>
      replicas.map((replica) => ({ shard, keys: keysOf(shard), ...replica })),
    );
  }

  get ownerships(): readonly Ownership[] {
    return this.#ownerships;
  }

  get underWay(): Ownership[] {
    return this.#ownerships.filter(({ nextRole }) => nextRole !== undefined);
  }

  /** Gives all orders that are due. */
  order(): Transition[] {
    const { assignment, group, ownerships, workers } = this;
    const transitions = nextTransitions({ group, workers, assignment, ownerships });
    for (const { from, shard, to, worker } of transitions) {
      const at = this.#ownerships.findIndex((own) => own.shard === shard && own.worker === worker);
      expect(this.#ownerships[at]?.nextRole).toBeUndefined();
      expect(this.#ownerships[at]?.role ?? 'offline').toBe(from);
      const keys = this.#ownerships[at]?.keys ?? this.#keysOf(shard);
      const next = { shard, keys, worker, role: from, nextRole: to };
      this.#ownerships.splice(at < 0 ? this.#ownerships.length : at, 1, next);
    }
    return transitions;
  }

  /** A worker has the role that it was ordered to take. */
  acknowledge({ shard, worker }: Pick<Ownership, 'shard' | 'worker'>): void {
    this.#ownerships = this.#ownerships.flatMap((own) => {
      if (own.shard !== shard || own.worker !== worker || own.nextRole === undefined) return [own];
      return own.nextRole === 'offline' ? [] : [{ shard, keys: own.keys, worker, role: own.nextRole }];
    });
  }

  /** Each step with what it changes, until nothing is left to do. */
  transcript(): string[] {
    const lines: string[] = [];
    for (let transitions = this.order(); transitions.length > 0; transitions = this.order()) {
      lines.push(transitions.map(({ from, shard, to, worker }) => `${shard}: ${worker} ${from} > ${to}`).join(', '));
      transitions.forEach((transition) => this.acknowledge(transition));
    }
    return lines;
  }
}

const replicas = (text: string): Replica[] =>
  text.split(' ').flatMap((part) => {
    const [worker = '', role = ''] = part.split('=');
    return worker === '' ? [] : [{ worker, role }];
  });

/** The steps of one shard from one set of replicas to another. */
const stepsOf = (stateModel: StateModelName, before: string, after: string): string[] =>
  new Shift(
    groupOf(1, { stateModel, replicas: replicas(after).length }),
    workersOf(4),
    [{ shard: '0', replicas: replicas(after) }],
    [{ shard: '0', replicas: replicas(before) }],
  ).transcript();

describe('the next transitions', () => {
  it('release a shard before another worker acquires it', () => {
    expect(stepsOf('OnlineOffline', 'w0=online', 'w1=online')).toEqual([
      '0: w0 online > offline',
      '0: w1 offline > online',
    ]);
  });

  it('have a new leader ready before the old one stops', () => {
    expect(stepsOf('LeaderStandby', 'w0=leader w1=standby', 'w2=leader w1=standby')).toEqual([
      '0: w2 offline > standby',
      '0: w0 leader > standby',
      '0: w2 standby > leader',
      '0: w0 standby > offline',
    ]);
  });

  it('let leader and standby change places', () => {
    expect(stepsOf('LeaderStandby', 'w0=leader w1=standby', 'w1=leader w0=standby')).toEqual([
      '0: w0 leader > standby',
      '0: w1 standby > leader',
    ]);
  });

  it('replace a standby without being one short', () => {
    expect(stepsOf('MasterSlave', 'w0=master w1=slave', 'w0=master w2=slave')).toEqual([
      '0: w2 offline > slave',
      '0: w1 slave > offline',
    ]);
  });

  it('leave a shard with its worker while the next one is away', () => {
    const workers = workersOf(2, (number) => (number === 1 ? { awaySinceMs: 1 } : {}));
    const to = [{ shard: '0', replicas: replicas('w1=online') }];
    const from = [{ shard: '0', replicas: replicas('w0=online') }];
    expect(new Shift(groupOf(1), workers, to, from).transcript()).toEqual([]);
  });

  it('give shards that no worker serves first', () => {
    const to = ['0', '1', '2'].map((shard) => ({ shard, replicas: replicas('w1=online') }));
    const from = ['0', '1'].map((shard) => ({ shard, replicas: replicas('w0=online') }));
    const group = groupOf(3, { handoffs: { total: 1, perWorker: 1, perZone: 1 } });
    expect(new Shift(group, workersOf(2), to, from).transcript()).toEqual([
      '2: w1 offline > online',
      '0: w0 online > offline',
      '0: w1 offline > online',
      '1: w0 online > offline',
      '1: w1 offline > online',
    ]);
  });

  it('acquire the parts of a range when the whole is released', () => {
    const ranges = ['1', '2'].map((shard) => ({ shard, from: shard === '1' ? '' : 'm' }));
    const group = groupOf(0, { shards: { kind: 'ranges', ranges, nextNumber: 3 } });
    const to = ['1', '2'].map((shard) => ({ shard, replicas: replicas('w0=online') }));
    const from = [{ shard: '0', replicas: replicas('w0=online') }];
    expect(new Shift(group, workersOf(1), to, from).transcript()).toEqual([
      '0: w0 online > offline',
      '1: w0 offline > online, 2: w0 offline > online',
    ]);
  });

  it('take a worker out of a role that the state model no longer has', () => {
    expect(stepsOf('LeaderStandby', 'w0=online', 'w0=leader')).toEqual([
      '0: w0 online > offline',
      '0: w0 offline > standby',
      '0: w0 standby > leader',
    ]);
  });
});

interface Change {
  readonly group: GroupDefinition;
  readonly before: Assignment;
  readonly after: Assignment;
  /** Which of the workers under way answers next. */
  readonly answers: readonly number[];
}

const WORKERS = workersOf(6, (number) => ({ zone: `z${number % 2}` }));

const change: fc.Arbitrary<Change> = fc
  .record({
    stateModel: fc.constantFrom<StateModelName>('OnlineOffline', 'LeaderStandby', 'MasterSlave'),
    width: fc.integer({ min: 1, max: 3 }),
    orders: fc.array(fc.tuple(...[0, 1].map(() => fc.shuffledSubarray(WORKERS.map(({ id }) => id)))), { maxLength: 8 }),
    handoffs: fc.record({ total: fc.integer({ min: 1, max: 4 }), perWorker: fc.constant(1), perZone: fc.constant(2) }),
    answers: fc.array(fc.nat(), { minLength: 1 }),
  })
  .map(({ answers, handoffs, orders, stateModel, width }) => {
    const group = groupOf(orders.length, { stateModel, replicas: width, handoffs });
    const roles = rolesOf(group);
    const assign = (side: 0 | 1): Assignment =>
      orders.map((sides, shard) => ({
        shard: String(shard),
        replicas: sides[side]!.slice(0, width).map((worker, i) => ({ worker, role: roles[i]! })),
      }));
    return { group, before: assign(0), after: assign(1), answers };
  });

describe('for any change of an assignment', () => {
  it('the limits of roles and hand-offs hold at every moment, and the change ends', () => {
    fc.assert(
      fc.property(change, ({ after, answers, before, group }) => {
        const shift = new Shift(group, WORKERS, after, before);
        for (let step = 0; ; step += 1) {
          shift.order();
          checkLimits(shift);
          const { underWay } = shift;
          if (underWay.length === 0) break;
          shift.acknowledge(underWay[answers[step % answers.length]! % underWay.length]!);
        }
        const ending = (list: readonly Replica[], shard: string): string[] =>
          list.map(({ role, worker }) => `${shard} ${worker} ${role}`);
        expect(shift.ownerships.flatMap((own) => ending([own], own.shard)).sort()).toEqual(
          after.flatMap(({ replicas: all, shard }) => ending(all, shard)).sort(),
        );
      }),
    );
  });
});

function checkLimits({ group: { handoffs, replicas: width, stateModel }, ownerships, underWay }: Shift): void {
  const exclusive = {
    OnlineOffline: ['online', width],
    LeaderStandby: ['leader', 1],
    MasterSlave: ['master', 1],
  } as const;
  const [role, limit] = exclusive[stateModel as StateModelName];
  for (const shard of new Set(ownerships.map((own) => own.shard))) {
    const having = ownerships.filter((own) => own.shard === shard && (own.role === role || own.nextRole === role));
    expect(having.length).toBeLessThanOrEqual(limit);
  }
  expect(new Set(underWay.map(({ shard }) => shard)).size).toBeLessThanOrEqual(handoffs.total);
  for (const { id } of WORKERS) {
    expect(underWay.filter(({ worker }) => worker === id).length).toBeLessThanOrEqual(handoffs.perWorker);
  }
}
