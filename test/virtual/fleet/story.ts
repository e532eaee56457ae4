/** Tells a person what happened in a seed. */
import type { Outcome } from './run-seed.js';
import type { Plan, Replica } from './world/plan.js';

const STORY_LINE_COUNT = 20;

/** `flags` are those that change the outcome of a seed, as a shell takes them. */
export const replayOf = (seed: number, flags = ''): string =>
  `npm run simulate -- fleet --seed ${seed} --trace${flags}`;

export function describePlan(plan: Plan): string[] {
  const { callers, database, replicas, stages } = plan;
  const surroundings = [
    plan.faultIntervalMs === Infinity ? 'no faults' : 'faults',
    `messages take up to ${plan.latencyMsMax} ms`,
    plan.driftMax > 0 && 'clocks drift',
    plan.skewMsMax > 0 && `wall clocks are off by up to ${plan.skewMsMax / 60_000} min`,
    plan.actsLarge && 'each lease counts as a thousand',
    plan.members !== 'apart' &&
      `members run on the machines${plan.members === 'by another name' ? ', listed by other names' : ''}`,
  ];
  return [
    `${plan.workload}: ${surroundings.filter(Boolean).join(', ')}`,
    ...new Set(replicas.map(describeReplica)),
    ...callers.map(
      ({ route, version }) => `a caller through ${route}${version === undefined ? '' : `, for ${version} only`}`,
    ),
    ...stages.map((stage, index) => `stage ${index + 1}: ${JSON.stringify(stage)}`),
    ...(database ? [`${database.serverCount} database servers; a commit waits for ${database.synchronousCount}`] : []),
  ];
}

function describeReplica({ application, check, habits, hasOwnHostName, transport, ttlMs, version }: Replica): string {
  const traits = [
    `${transport}, ${version}, time to live ${ttlMs} ms`,
    habits.warmUpMs > 0 && `ready after ${habits.warmUpMs} ms`,
    habits.callMs > 0 &&
      `calls of ${habits.callMs} ms, which it ${habits.finishesCalls ? 'finishes' : 'drops'} at SIGTERM`,
    check !== undefined && `${typeof check === 'string' ? check : 'quick'} check`,
    hasOwnHostName && 'own host name',
  ];
  return `${application}: ${traits.filter(Boolean).join(', ')}`;
}

/** The facts of a failed seed, the last things that happened, and how to see the rest. */
export function storyOf({ facts, failure, history, seed }: Outcome, flags = ''): string {
  const skipped = history.length - STORY_LINE_COUNT;
  return [
    `seed ${seed} failed: ${failure!.message}`,
    ...facts.map((line) => `  ${line}`),
    ...(skipped > 0 ? [`  ... ${skipped} earlier lines`] : []),
    ...history.slice(-STORY_LINE_COUNT),
    `  replay: ${replayOf(seed, flags)}`,
  ].join('\n');
}
