import { describe, expect, it } from '@jest/globals';
import type { Ack } from '../records/ack.js';
import type { Ending } from '../records/ending.js';
import type { StageSpec } from '../records/rollout-spec.js';
import { type RolloutStep, startRollout } from '../records/rollout-state.js';
import { WARM_UP_MS } from './gate-watch.js';
import { type StageFacts, StageJudge } from './stage-judge.js';

const SOAK_MS = 20_000;
const TIMEOUT_MS = 30_000;

const subscriber = (instanceId: string, more: Partial<Ack> = {}): Ack => ({
  instanceId,
  profiles: [],
  labels: instanceId.startsWith('canary') ? { tier: 'canary' } : {},
  release: 6,
  defaultsRelease: 0,
  incarnation: `${instanceId}-1`,
  details: {},
  ...more,
});
const running = subscriber('canary', { release: 7 });
const soaked = { ...running, details: { soaked: ['own:7:0'] } };
const ending = (how: Ending['ending'], trials = ['own:7']): Ending => ({
  application: 'cart',
  instanceId: 'canary-gone',
  profiles: [],
  incarnation: 'gone-1',
  ending: how,
  endedAtMs: 0,
  trials,
});

/** Release 7 is on trial in one stage. Like the controller, the scene asks the judge once a second and stores what it changes. */
class Scene {
  state;
  nowMs = 0;
  #judge = new StageJudge();

  constructor(stage: Partial<StageSpec> = {}) {
    const select = { labels: { tier: 'canary' } };
    this.state = startRollout(7, 6, [{ select, soakMs: SOAK_MS, gateTimeoutMs: TIMEOUT_MS, ...stage }], 0);
  }

  takeOver() {
    this.#judge = new StageJudge();
  }

  /** Lets `ms` pass, and returns the outcome if the rollout ends in that time. */
  pass(ms: number, canaries: readonly Ack[], more: Partial<StageFacts> = {}) {
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs; this.nowMs += 1000) {
      const step: RolloutStep = this.#judge.step(
        { level: 'own', state: this.state },
        {
          fleet: new Map([['cart', [...canaries, subscriber('other')]]]),
          endings: [],
          audience: { changedProfiles: [undefined], usedProfiles: new Map(), processes: [] },
          rollingApplications: new Set(['cart']),
          verdict: 'pass',
          nowMs: this.nowMs,
          wallClockMs: 0,
          ...more,
        },
      );
      if (step.kind === 'end') return step.outcome;
      if (step.kind === 'change') this.state = step.state;
    }
    return undefined;
  }
}

const serving = (ids: string[]) => ({
  audience: {
    changedProfiles: [undefined],
    usedProfiles: new Map(),
    processes: ids.map((id) => ({ id, duty: 'serving' as const })),
  },
});

const rolledBack = (reason: string) => ({ outcome: 'rolled-back', reason: expect.stringContaining(reason) });

describe('StageJudge', () => {
  it('passes a stage when its canary confirms the soak time, and never by time alone', () => {
    const scene = new Scene();
    expect(scene.pass(SOAK_MS + 10_000, [running])).toBeUndefined();
    expect(scene.pass(1000, [soaked])).toMatchObject({ outcome: 'completed' });
  });

  it.each([
    ['serving', 'completed'],
    ['ailing', undefined],
  ] as const)('trusts a confirmation after a takeover only if the canary has had no lapse: %s', (duty, expected) => {
    const registered = (duty: 'ailing' | 'serving') => ({
      audience: { changedProfiles: [undefined], usedProfiles: new Map(), processes: [{ id: 'canary', duty }] },
    });
    const scene = new Scene();
    scene.pass(SOAK_MS - 2000, [running], registered('serving'));
    scene.pass(2000, [running], registered(duty));
    scene.takeOver();
    expect(scene.pass(SOAK_MS - 2000, [soaked], registered('serving'))?.outcome).toBe(expected);
    expect(scene.pass(4000, [soaked], registered('serving'))).toMatchObject({ outcome: 'completed' });
  });

  it.each([
    ['gives the seat of a canary that has never been registered to a serving one', [], ['canary-web']],
    ['adds no canary to one that has lost its registration', ['canary'], ['canary']],
  ])('%s, when a peer returns from a restart', (_what, registeredFirst, canaries) => {
    const peer = subscriber('canary-web');
    const scene = new Scene({ select: { percent: 0.001 } });
    scene.state = { ...scene.state, canaries: ['canary'], hasSelected: true };
    scene.pass(3000, [running, peer], serving(registeredFirst));
    scene.pass(SOAK_MS, [running, peer], serving(['canary-web']));
    scene.pass(3000, [soaked, peer], serving(['canary-web']));
    expect(scene.state.canaries).toEqual(canaries);
  });

  it.each([
    ['the canary', 'canary', ['canary'], rolledBack('no longer registered')],
    ['a second canary', 'canary-web', ['canary', 'canary-web'], rolledBack('no longer registered')],
    ['a peer without the release', 'canary-web', ['canary'], { outcome: 'completed' }],
  ])("doubts a canary only if the group's last registration was a canary's: %s", (_whose, id, canaries, outcome) => {
    const peer = subscriber('canary-web');
    const scene = new Scene({ select: { percent: 0.001 } });
    scene.state = { ...scene.state, canaries: ['canary'], hasSelected: true };
    scene.pass(1000, [running, peer], serving([id]));
    scene.state = { ...scene.state, canaries };
    scene.pass(SOAK_MS, [running, peer], serving([]));
    expect(scene.pass(2 * TIMEOUT_MS, [soaked, peer], serving([]))).toMatchObject(outcome);
  });

  it.each([
    ['passes a stage whose labels pick only it', [], { outcome: 'completed' }],
    ['does not pass it if it was registered when the stage began', ['canary'], rolledBack('no longer registered')],
  ])('an unregistered canary with registered peers %s', (_what, registeredFirst, outcome) => {
    const peer = subscriber('web');
    const scene = new Scene({ select: { labels: { tier: 'canary' } } });
    scene.pass(2000, [running, peer], serving(['web', ...registeredFirst]));
    scene.pass(SOAK_MS, [running, peer], serving(['web']));
    expect(scene.pass(2 * TIMEOUT_MS, [soaked, peer], serving(['web']))).toMatchObject(outcome);
  });

  it('adds no canary to one that has restarted on the release and has not registered again', () => {
    const peer = subscriber('canary-web');
    const restarted = { incarnation: 'canary-2' };
    const scene = new Scene({ select: { percent: 0.001 } });
    scene.state = { ...scene.state, canaries: ['canary'], hasSelected: true };
    scene.pass(2000, [running, peer], serving(['canary']));
    scene.pass(SOAK_MS, [{ ...running, ...restarted }, peer], serving(['canary-web']));
    scene.pass(3000, [{ ...soaked, ...restarted }, peer], serving(['canary-web']));
    expect(scene.state.canaries).toEqual(['canary']);
  });

  it('remembers that a canary was registered when another release moves it to a new group', () => {
    const profiles = ['eu'];
    const regrouped = { audience: { ...serving([]).audience, usedProfiles: new Map([['cart', new Set(profiles)]]) } };
    const scene = new Scene();
    scene.pass(2000, [{ ...running, profiles }], serving(['canary']));
    scene.pass(SOAK_MS, [{ ...running, profiles }], regrouped);
    expect(scene.pass(2 * TIMEOUT_MS, [{ ...soaked, profiles }], regrouped)).toMatchObject(
      rolledBack('no longer registered'),
    );
  });

  it('rolls back when the canary has not confirmed by the end of the timeout', () => {
    const scene = new Scene();
    expect(scene.pass(SOAK_MS + TIMEOUT_MS, [running])).toBeUndefined();
    expect(scene.pass(1000, [running])).toMatchObject(rolledBack('canary did not confirm'));
  });

  it('rolls back when the stage selects no subscriber', () => {
    expect(new Scene().pass(SOAK_MS + TIMEOUT_MS + 1000, [])).toMatchObject(rolledBack('no subscriber was selected'));
  });

  it.each([
    ['lost', 'canary-gone was lost'],
    ['replaced', 'canary-gone was restarted'],
  ] as const)('rolls back at once when a canary was %s, although another has soaked', (how, reason) => {
    expect(new Scene().pass(1000, [soaked], { endings: [ending(how)] })).toMatchObject(rolledBack(reason));
  });

  it.each([ending('left'), ending('revoked'), ending('lost', []), ending('lost', ['own:5'])])(
    'does not blame the release for the ending $ending in the trials $trials',
    (each) => {
      expect(new Scene().pass(SOAK_MS + 5000, [soaked], { endings: [each] })).toMatchObject({ outcome: 'completed' });
    },
  );

  it('rolls back when the release has failed inside one canary', () => {
    const failed = { release: 7, defaultsRelease: 0, error: 'the pool cannot connect' };
    const harmed = subscriber('canary-2', { failed, details: { isHarmed: true } });
    expect(new Scene().pass(1000, [soaked, harmed])).toMatchObject(rolledBack('canary-2 rejected it (the pool cannot'));
  });

  it('waits for the first canaries, but not for one that joins later', () => {
    const slow = subscriber('canary-2', { release: 7 });
    const waiting = new Scene();
    waiting.pass(3000, [running, slow]);
    expect(waiting.pass(SOAK_MS, [soaked, slow])).toBeUndefined();
    const growing = new Scene();
    growing.pass(3000, [running]);
    expect(growing.pass(SOAK_MS, [soaked, slow])).toMatchObject({ outcome: 'completed' });
  });

  it('asks for a sign of life from a canary that cannot confirm, once it has run the release for the soak time', () => {
    const scene = new Scene();
    const hosting = { holder: 'platforms', run: 'r' };
    const plain = { ...running, details: undefined, hosting };
    scene.pass(SOAK_MS, [plain]);
    expect(scene.state.rollCall).toBeUndefined();
    expect(scene.pass(5000, [plain])).toBeUndefined();
    expect(scene.state.rollCall).toBe(1);
    const answered = { ...plain, hosting: { ...hosting, answers: { 'own:7': 1 } } };
    expect(scene.pass(1000, [answered])).toMatchObject({ outcome: 'completed' });
  });

  it('allows a canary its warm-up before a failing gate counts', () => {
    const scene = new Scene({ gate: 'healthy' });
    scene.pass(2000, [subscriber('canary')]);
    expect(scene.pass(WARM_UP_MS, [running], { verdict: 'fail' })).toBeUndefined();
    expect(scene.pass(1000, [running], { verdict: 'fail' })).toMatchObject(rolledBack('gate healthy failed'));
  });

  it('rolls back when the gate stays undecided, although the canary has soaked', () => {
    const outcome = new Scene({ gate: 'healthy' }).pass(SOAK_MS + TIMEOUT_MS + 1000, [soaked], { verdict: 'unknown' });
    expect(outcome).toMatchObject(rolledBack('gate healthy did not decide in time'));
  });

  it('leaves a manual stage to the operator, and still rolls it back when its canary dies', () => {
    const scene = new Scene({ promote: 'manual' });
    expect(scene.pass(600_000, [soaked])).toBeUndefined();
    expect(scene.state.status).toBe('awaiting-promotion');
    expect(scene.pass(1000, [], { endings: [ending('lost')] })).toMatchObject(rolledBack('was lost'));
  });
});
