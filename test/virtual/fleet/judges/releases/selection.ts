/** Whom a stage selects, by nothing but its text and what the processes have received. */
import { forgives } from '../../world/excuses.js';
import type { Stage } from '../../world/plan.js';
import type { Process } from '../../world/process.js';
import { contentFor, holds, type Release } from '../../world/release.js';
import type { Truth } from '../../world/truth.js';
import { mustBePresentThroughout } from './presence.js';

const hasLabelsOf = ({ select }: Stage, { labels }: Process): boolean =>
  Object.entries(select.labels ?? {}).every(([key, value]) => labels[key] === value);

/** Stages are cumulative, so the earlier ones count too. */
const upTo = (truth: Truth, stage: number): readonly Stage[] => truth.stages.slice(0, stage + 1);

/** Whether the text leaves Corral no choice but to select the process. */
export function mustSelect(truth: Truth, stage: number, process: Process): boolean {
  return upTo(truth, stage).some((each) => (each.select.percent ?? 100) === 100 && hasLabelsOf(each, process));
}

/** Whether the text allows Corral to have selected the process in the stages that the release has reached. */
export function maySelect(truth: Truth, release: Release, process: Process, nowMs: number): boolean {
  const stages = upTo(truth, release.stages.length - 1);
  if (stages.some((each) => hasLabelsOf(each, process))) return true;
  if (stages.length < truth.stages.length || !forgives('stand-in-canary')) return false;
  const during = { fromMs: release.stages.at(-1)!.fromMs, toMs: nowMs };
  return !truth
    .subscribersOf(process.application)
    .filter(({ hasProfile }) => hasProfile === process.hasProfile)
    .some((each) => hasLabelsOf(stages.at(-1)!, each) && mustBePresentThroughout(truth, each, during));
}

/** How many effective configurations these processes of one application run. Each needs a canary of its own. */
const groupCountOf = (processes: readonly Process[]): number =>
  new Set(processes.map(({ hasProfile }) => hasProfile)).size;

/** How many of these the last stage may have taken in place of a canary with its labels: one in each group. */
export function standInsAmong(truth: Truth, release: Release, processes: readonly Process[], nowMs: number): number {
  const isStandIn = (process: Process): boolean =>
    !upTo(truth, release.stages.length - 1).some((each) => hasLabelsOf(each, process)) &&
    maySelect(truth, release, process, nowMs);
  return groupCountOf(processes.filter(isStandIn));
}

/** Whether any of these processes has the labels of the stage. */
export const canSelectAmong = (stage: Stage, processes: readonly Process[]): boolean =>
  processes.some((each) => hasLabelsOf(stage, each));

/** How many processes of one application a stage and those before it may select. That is at least one. */
export function sizeOf(truth: Truth, stage: number, processes: readonly Process[]): number {
  const sizes = upTo(truth, stage).map((each) => {
    const labelled = processes.filter((process) => hasLabelsOf(each, process));
    const count = new Set(labelled.map(({ name }) => name)).size;
    const share = (each.select.percent ?? 100) / 100;
    const selectedCount = Math.ceil(count * share);
    const groupCount = forgives('canary-per-profile') ? groupCountOf(labelled) : 1;
    const drainedCount = forgives('drained-canary') ? labelled.filter(({ drains }) => drains.length > 0).length : 0;
    return Math.min(count, selectedCount + Math.max(0, groupCount - 1) + drainedCount);
  });
  return Math.max(
    1,
    sizes.reduce((sum, size) => sum + size),
  );
}

/** Whether the release gives the process another content than the release that was stable before it. */
export function isNewsTo(truth: Truth, process: Process, release: Release): boolean {
  const before = truth.states.get(release.scope)!.findLast(({ stable }) => stable < release.number);
  return (
    before === undefined ||
    contentFor(truth.release(release.scope, before.stable)!, process) !== contentFor(release, process)
  );
}

/** Whether the process had begun to run the release, or rejected it, by then. A rollback repeats a content, so it leaves no such trace. */
export function hasReceived(process: Process, release: Release, byMs: number): boolean {
  if (release.rollbackOf !== undefined || contentFor(release, process) !== release.content) return false;
  return (
    process.runs.some(({ config, fromMs }) => fromMs <= byMs && holds(config, release, process)) ||
    process.rejections.some(({ atMs, config }) => atMs <= byMs && holds(config, release, process))
  );
}
