/** Says what the subscribers of a rollout can show, and what they have shown, so that neither a plan nor an outcome claims more. */
import type { Ack } from '../records/ack.js';
import type { EvidenceKind } from '../records/planned-group.js';
import type { RolloutOutcome } from '../records/rollout-state.js';
import type { Group } from './groups.js';
import { comparisonInWords } from './requests/requests-gate.js';
import { surveyOf } from './requests/survey.js';
import { isRunning } from './soak-evidence.js';
import type { Trial } from './trials.js';

/** An outcome is stored with the current release, so it describes only this many groups. */
const GROUPS_MAX = 50;

export function evidenceKindOf(canaries: readonly Ack[]): EvidenceKind {
  if (canaries.some(({ details }) => details?.abilities?.countsRequests === true)) return 'requests';
  return canaries.some(({ details }) => details !== undefined) ? 'health' : 'presence';
}

/** Adds to the outcome of a completed rollout on which evidence each group has passed. */
export function withEvidence(outcome: RolloutOutcome, trial: Trial, groups: readonly Group[]): RolloutOutcome {
  const canariesOf = ({ members }: Group): Ack[] => [...members.keys()].filter((one) => isRunning(trial, one));
  const tried = groups.filter((group) => canariesOf(group).length > 0);
  const sentences = tried.slice(0, GROUPS_MAX).map((group) => {
    const { key } = group;
    if (evidenceKindOf(canariesOf(group)) === 'presence')
      return { key, text: 'stayed connected, but cannot confirm its health', hasGap: true };
    const comparison = surveyOf(trial.state)?.groups.find((each) => each.group === key);
    if (comparison === undefined) return { key, text: 'stayed healthy' };
    const { canaries, objection, unseen } = comparison;
    const hasGap = canaries.total === 0 || (objection ?? unseen) !== undefined;
    return { key, text: `stayed healthy; ${comparisonInWords(comparison)}`, hasGap };
  });
  const evidence = sentences.map(({ key, text }) => `${key} ${text}`);
  const unproven = sentences.flatMap(({ hasGap, key }) => (hasGap === true ? key : []));
  const delivered = tried.flatMap(canariesOf).flatMap((one) => (one.unconfirmed === true ? one.instanceId : []));
  return {
    ...outcome,
    evidence,
    ...(unproven.length > 0 && { unproven }),
    ...(delivered.length > 0 && { reason: `${outcome.reason}; ${deliveredInWords(delivered)}` }),
  };
}

/** The summary of a report lists at most this many names. */
const SUMMARY_NAMES_MAX = 3;

export const deliveredInWords = (names: readonly string[]): string =>
  `delivered to ${listed(names)} without evidence of a reload`;

/** The first few names, and how many more there are. */
export function listed(names: readonly string[]): string {
  const more = names.length - SUMMARY_NAMES_MAX;
  return `${names.slice(0, SUMMARY_NAMES_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
