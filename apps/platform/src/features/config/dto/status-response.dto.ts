import type { RolloutList } from '@corral/api';
import type { Scope, ScopeStatus } from '@corral/live-config';
import type { Removal, RolloutOutcome, RolloutState, StageSelector, StageSpec } from '@corral/live-config/internal';
import {
  choice,
  whole,
  either,
  flag,
  list,
  map,
  number,
  optional,
  part,
  record,
  type Schema,
  text,
  timeMs,
} from '../../../core/openapi/schema.js';

const labelValue = text('A value', { example: 'eu' });

const select: Schema<StageSelector> = either(
  part<Extract<StageSelector, { labels: unknown }>>('Instances with these labels', {
    labels: map('For each label, one value or any of several', either(labelValue, list('Values', labelValue)), {
      example: { zone: ['eu'] },
    }),
  }),
  part<Extract<StageSelector, { percent: unknown }>>('A share of all instances', {
    percent: number('Above 0, at most 100', { example: 10 }),
  }),
);

export const stage = record<StageSpec>('RolloutStage', 'A stage of a rollout', {
  name: optional(text('Display name', { example: 'canary' })),
  select,
  requestedPercent: optional(
    number('The percentage that was asked for, if it was raised to select a subscriber', { example: 5 }),
  ),
  soakMs: number('Minimum duration of the stage, in milliseconds', { example: 60_000 }),
  gate: optional(text('The gate that must pass')),
  gateTimeoutMs: optional(
    number('How long an undecided gate is waited for, in milliseconds. Default: 600000', { example: 600_000 }),
  ),
  promote: optional(choice('How it is left. Default: auto', { auto: '', manual: 'waits for an operator' })),
});

const rollout = record<RolloutState>('Rollout', 'A rollout in progress', {
  release: whole('The release that is rolled out', { example: 13 }),
  base: whole('The release that all other instances see, and all again if the rollout fails', { example: 12 }),
  stages: list('One after the other', stage),
  stage: whole('Current stage, from 0', { example: 0 }),
  status: choice('How the stage stands', {
    soaking: 'being watched',
    'awaiting-promotion': 'soaked long enough; an operator must promote it',
  }),
  hasSelected: optional(flag('Whether a stage has selected a subscriber; until then the rollout is undecided')),
  stageStartedAtMs: timeMs('When the stage began'),
  startedAtMs: timeMs('When all of it began'),
});

const outcome = record<RolloutOutcome>('RolloutOutcome', 'How a rollout ended', {
  release: whole('The release that was rolled out', { example: 13 }),
  base: whole('The release before', { example: 12 }),
  outcome: choice('How it ended', {
    completed: 'all instances have it',
    aborted: 'ended by an operator; no instance has it',
    'rolled-back': 'a gate failed; no instance has it',
  }),
  stage: whole('The stage it got to, from 0', { example: 1 }),
  reason: text('Explanation', { example: 'all stages passed' }),
  atMs: timeMs('When it ended'),
});

const removal = part<Removal>('That it was removed, until the next release', {
  release: whole('The last release; roll back to it to restore the configuration', { example: 12 }),
  author: text('Who removed it', { example: 'ada' }),
  comment: text('Reason', { example: 'Replaced by pricing-2' }),
  atMs: timeMs('When it was removed'),
});

export const scope = part<Scope>('Scope', {
  namespace: text('The namespace', { example: 'shop' }),
  application: optional(text("The application; without it, the namespace's defaults", { example: 'pricing' })),
});

export const scopeStatus = record<ScopeStatus>(
  'ScopeStatus',
  "The status of an application or of a namespace's defaults",
  {
    scope,
    release: whole('The current release; a gradual one may have reached some instances already; 0 before the first', {
      example: 12,
    }),
    lastRelease: whole('The highest number that was given', { example: 13 }),
    rollout: optional(rollout),
    lastRollout: optional(outcome),
    removal: optional(removal),
  },
);

export const rolloutList = record<RolloutList>('RolloutList', 'Rollouts in progress', {
  rollouts: list('The status of each rollout', scopeStatus),
});
