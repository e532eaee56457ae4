import { expect, it } from '@jest/globals';
import type { Ack } from '../records/ack.js';
import { decodeStages } from '../records/rollout-spec.js';
import { type RolloutState, startRollout } from '../records/rollout-state.js';
import { groupsOf } from './groups.js';
import { beginStage, selectedOf } from './seats.js';

function groupOf(size: number, more: Partial<Ack> = { incarnation: 'one' }) {
  const fleet = Array.from({ length: size }, (_, i) => ({
    instanceId: `web-${i}`,
    profiles: [],
    labels: {},
    release: 1,
    defaultsRelease: 0,
    ...more,
  }));
  return groupsOf(new Map([['web', fleet]]), {
    changedProfiles: [undefined],
    usedProfiles: new Map(),
    processes: [],
  })[0]!;
}

const rolloutOf = (percents: number[], release = 2): RolloutState => ({
  ...startRollout(
    release,
    1,
    percents.map((percent) => ({ select: { percent }, soakMs: 0 })),
    0,
  ),
  seats: [],
});

it.each([
  [50, 2, 1],
  [99, 3, 2],
  [1, 1, 1],
  [10, 11, 2],
  [100, 3, 3],
])('%i percent of %i replicas are %i in every release', (percent, size, count) => {
  for (const group of [groupOf(size), groupOf(size, {})])
    for (let release = 2; release < 22; release += 1)
      expect(selectedOf(beginStage(rolloutOf([percent], release), [group]), group)).toHaveLength(count);
});

it('a later stage keeps the canaries of the one before', () => {
  const group = groupOf(10);
  const first = beginStage(rolloutOf([10, 50]), [group]);
  const { canaries, seats } = beginStage({ ...first, stage: 1 }, [group]);
  expect([canaries![0], seats!.length]).toEqual([first.canaries![0], 5]);
});

it('reads a counted stage that 0.6.0 has stored', () => {
  const stored = { select: { labels: { zone: 'a', 'corral.stage-percent': '0' } }, seatPercent: 50, soakMs: 0 };
  expect(decodeStages({ stages: [stored] })).toEqual({
    stages: [{ select: { labels: { zone: 'a' }, percent: 50 }, soakMs: 0 }],
  });
});

it.each([20, 3000])('a rollout that 0.3.0 has begun among %i replicas keeps its canaries, and stays small', (size) => {
  const [group, running] = [groupOf(size), { ...rolloutOf([50]), seats: undefined }];
  const state = beginStage(running, [group]);
  const now = new Set(selectedOf(state, group));
  expect(selectedOf(running, group).filter((one) => !now.has(one))).toEqual([]);
  expect(JSON.stringify(state).length).toBeLessThan(50_000);
});
