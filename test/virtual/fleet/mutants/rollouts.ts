/** Each mutant takes one rule out of the product. */
import {
  type Ack,
  leaveStage,
  limits,
  reportOf,
  ScopeReader,
  SoakTimers,
  StageJudge,
  Subscribers,
} from '@corral/live-config/internal';
import { type Arrival, SessionlessSubscribers } from '@corral/serving';
import { type Mutant, type Mutation, replacing, together } from './mutant.js';

type Step = StageJudge['step'];
type StageFacts = Parameters<Step>[1];

/** `judge` gets the product's own decision as a function. */
const judging = (judge: (step: Step, ...input: Parameters<Step>) => ReturnType<Step>): Mutation =>
  replacing(
    StageJudge.prototype,
    'step',
    (step) =>
      function (this: StageJudge, trial, facts) {
        return judge(step.bind(this), trial, facts);
      },
  );

const judgingWith = (change: (facts: StageFacts) => Partial<StageFacts>): Mutation =>
  judging((step, trial, facts) => step(trial, { ...facts, ...change(facts) }));

const selectingEveryone = (isAffected: (select: object, stage: number) => boolean): Mutation =>
  judging((step, trial, facts) => {
    const { canaries = [], stage, stages } = trial.state;
    const everyone = [...facts.fleet.values()].flat().map(({ instanceId }) => instanceId);
    if (!isAffected(stages[stage]!.select, stage) || everyone.every((each) => canaries.includes(each)))
      return step(trial, facts);
    return { kind: 'change', state: { ...trial.state, canaries: [...new Set([...canaries, ...everyone])] } };
  });

const hostingWith = (change: Partial<Arrival>, lingerMs?: number): Mutation =>
  replacing(
    SessionlessSubscribers.prototype,
    'host',
    (host) =>
      async function (this: SessionlessSubscribers, scope, arrival) {
        const connection = await host.call(this, scope, { ...arrival, ...change });
        return { ...connection, end: (asked) => connection.end(lingerMs ?? asked) };
      },
  );

/** The stage's own time counts for each subscriber that has acknowledged the release. */
const stageStartsMs = new WeakMap<StageJudge, number>();
const soakingByStage = replacing(
  StageJudge.prototype,
  'step',
  (step) =>
    function (this: StageJudge, trial, facts) {
      const { release, stage, stages } = trial.state;
      stageStartsMs.set(this, stageStartsMs.get(this) ?? facts.nowMs);
      if (facts.nowMs - stageStartsMs.get(this)! < stages[stage]!.soakMs) return step.call(this, trial, facts);
      const soaked = [`${trial.level}:${release}:${stage}`];
      const confirming = (one: Ack): Ack => ({
        ...one,
        incarnation: one.incarnation ?? 'any',
        details: { ...one.details, soaked },
      });
      const fleet = new Map([...facts.fleet].map(([application, all]) => [application, all.map(confirming)]));
      return step.call(this, trial, { ...facts, fleet });
    },
);

export const rolloutMutants: readonly Mutant[] = [
  {
    name: 'gives every canary stage to the whole fleet',
    violates: ['Selection', 'StageSize', 'Victims'],
    apply: selectingEveryone(() => true),
  },
  {
    name: 'gives every stage with only a percentage to the whole fleet',
    violates: ['StageSize', 'Victims'],
    apply: selectingEveryone((select) => !('labels' in select)),
  },
  {
    name: 'gives every stage after the first to the whole fleet',
    violates: ['StageSize'],
    apply: selectingEveryone((_select, stage) => stage > 0),
  },
  {
    name: 'forgets a subscriber with its connection',
    violates: ['Presence', 'RequiredStrategy'],
    apply: hostingWith({}, 1),
  },
  {
    name: 'forgets a subscriber with its platform',
    violates: ['Presence', 'RequiredStrategy'],
    // A connection keeps its time to live, so only the records of a dead platform end early.
    apply: together(
      hostingWith({}, limits.presenceMs),
      replacing(limits as { presenceMs: number }, 'presenceMs', () => 0),
    ),
  },
  {
    name: 'counts a withdrawn release as applied, or as an earlier one',
    violates: ['Acknowledgement'],
    apply: replacing(
      Subscribers.prototype,
      'report',
      () =>
        async function (this: Subscribers, scope, release, share, signal) {
          return reportOf(scope, release, await this.list(scope, signal), share);
        },
    ),
  },
  {
    name: 'counts the time of the stage, and not that of one incarnation',
    violates: ['SoakTime'],
    apply: soakingByStage,
  },
  {
    name: 'takes a restarted client without an incarnation for the same process',
    violates: ['SoakTime'],
    apply: hostingWith({ request: { isResuming: true, isStream: true } }),
  },
  {
    name: 'counts soak time while the checks fail',
    violates: ['SoakTime'],
    apply: replacing(
      SoakTimers.prototype,
      'follow',
      (follow) =>
        function (this: SoakTimers, soaks, status) {
          follow.call(this, soaks, { ...status, isHealthy: true });
        },
    ),
  },
  {
    name: 'ignores a lost canary',
    violates: ['EveryCanary', 'Successor'],
    apply: judgingWith(({ endings }) => ({ endings: endings.filter(({ ending }) => ending !== 'lost') })),
  },
  {
    name: 'ignores a replaced canary',
    violates: ['EveryCanary', 'Successor'],
    apply: judgingWith(({ endings }) => ({ endings: endings.filter(({ ending }) => ending !== 'replaced') })),
  },
  {
    name: 'gives a canary that leaves no successor',
    violates: ['Completion', 'Convergence'],
    apply: judging((step, trial, facts) => {
      const { canaries, hasSelected, stage, stages } = trial.state;
      const next = step(trial, facts);
      if (next.kind !== 'change' || next.state.stage !== stage || hasSelected !== true) return next;
      return next.state.stages === stages && next.state.canaries === canaries ? next : { kind: 'stay' };
    }),
  },
  {
    name: 'passes a stage without evidence when its time is over',
    violates: ['SoakTime', 'EveryCanary', 'EveryApplication'],
    apply: judging((step, trial, facts) => {
      const next = step(trial, facts);
      const isTimeout = next.kind === 'end' && /selected|did not confirm/.test(next.outcome.reason);
      return isTimeout ? leaveStage(trial.state, facts.wallClockMs) : next;
    }),
  },
  {
    name: 'tries defaults in any one application',
    violates: ['EveryApplication'],
    apply: judging((step, { level, state }, facts) => {
      if (level === 'own') return step({ level, state }, facts);
      const fleet = new Map([['all', [...facts.fleet.values()].flat()]]);
      return step(
        {
          level,
          state: {
            ...state,
            seats: state.seats?.map((seat) => ({ ...seat, group: seat.group.replace(/^\S+/, 'all') })),
          },
        },
        { ...facts, fleet },
      );
    }),
  },
  {
    name: 'forgets that a release was withdrawn',
    violates: ['Withdrawal'],
    apply: replacing(ScopeReader.prototype, 'intactRecord', () => async () => undefined),
  },
  {
    name: 'measures a stage on the wall clock',
    violates: ['SoakTime', 'Completion'],
    apply: judgingWith(({ wallClockMs }) => ({ nowMs: wallClockMs })),
  },
  {
    name: 'orders the releases of two scopes by wall clocks',
    violates: ['Selection'],
    apply: replacing(
      ScopeReader.prototype,
      'zxidOf',
      () =>
        async function (this: ScopeReader, scope, release) {
          return (await this.recordOf(scope, release)).createdAtMs;
        },
    ),
  },
  {
    name: 'accepts an acknowledgement that its sender has given up',
    violates: ['Applied', 'Convergence', 'SoakTime'],
    apply: replacing(
      SessionlessSubscribers.prototype,
      'acknowledge',
      (acknowledge) =>
        function (this: SessionlessSubscribers, scope, subscriber, said) {
          return acknowledge.call(this, scope, { ...subscriber, checkWanted: undefined }, said);
        },
    ),
  },
];
