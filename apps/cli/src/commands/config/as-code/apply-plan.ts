import { type ConfigApi, isProblem } from '@corral/api';
import type { MergeOptions, NamespacePlan, PlanRequest, ReleaseRequest, ScopePlan } from '@corral/live-config';
import { checkScope, describeScope, hasChanges, mergeOptionsOf } from '@corral/live-config/internal';
import { CommandFailedError } from '../../../command.js';
import { awaitRelease, pendingRestartOf, reportIfInForce, type Say, type Waiting } from '../await-release.js';
import type { rolloutOf } from '../document-options.js';
import { isRejection, type StoreOptions, targetFlagOf } from '../with-store.js';
import { type Release, releasesOf } from './checked-plan.js';
import { skippedInWords } from './plan-lines.js';

/** What has become of one scope. */
export interface Applied {
  readonly scope: string;
  readonly outcome: 'awaiting-approval' | 'failed' | 'held' | 'released' | 'rolling-out' | 'skipped' | 'unchanged';
  readonly release?: number;
  readonly strategySkipped?: string | undefined;
  readonly approval?: string;
  readonly error?: string;
  /** Set if the release has failed only because its suspicion still stands. */
  readonly isSuspected?: boolean | undefined;
}

export interface ApplyOptions extends Waiting, Pick<StoreOptions, 'chosenContext'> {
  readonly note: ReturnType<typeof rolloutOf> & Pick<ReleaseRequest, 'comment' | 'emergency' | 'source'> & MergeOptions;
}

/**
 * Makes the releases of a valid plan, step by step, and stops at the first failure. Each release is atomic and expects the release that the
 * plan saw, so after an interruption a new plan has exactly what is left.
 */
export async function applyPlan(
  store: ConfigApi,
  request: PlanRequest,
  plan: NamespacePlan,
  options: ApplyOptions,
): Promise<Applied[]> {
  const { note, say, wait } = options;
  const releaseOf = releasesOf(request);
  const open = plan.scopes.filter(
    (scope) => hasChanges(scope) || (scope.held ?? scope.rollingOut ?? scope.news) !== undefined,
  );
  const rolling = open.find(({ rollingOut }) => rollingOut !== undefined);
  if (note.emergency !== undefined && rolling !== undefined) {
    const name = describeScope(rolling.scope);
    throw new CommandFailedError(
      `nothing was released, because release ${rolling.rollingOut!} of ${name} is being rolled out; run "corral config abort ${name} REASON${targetFlagOf(options)}", and then this command again`,
    );
  }
  await checkSchemaRights(store, open.map(releaseOf));
  const results = new Map(
    open.map((one): [ScopePlan, Applied] => [one, { scope: describeScope(one.scope), outcome: 'skipped' }]),
  );
  const steps = [...new Set(open.map(({ step }) => step))];
  for (const step of steps) {
    const scopes = open.filter((scope) => scope.step === step);
    for (const scope of scopes) {
      const result = await publish(store, scope, { ...releaseOf(scope), ...noteOf(scope, note) }, say);
      results.set(scope, result);
      if (result.outcome === 'failed') return [...results.values()];
    }
    for (const scope of scopes) {
      const { outcome, release, scope: name } = results.get(scope)!;
      // A rollout must finish before the next step, because that step is validated against what all subscribers have.
      const mustWait = outcome === 'rolling-out' && step !== steps.at(-1);
      if (release === undefined || (wait === undefined && !mustWait)) continue;
      const { error, isSuspected } = await awaitRelease(store, name, release, options);
      results.set(scope, {
        ...results.get(scope)!,
        ...(error === undefined ? { outcome: 'released' } : { outcome: 'failed', error, isSuspected }),
      });
    }
    // The next step was validated against this one, so it must wait until this one is in force.
    if (scopes.some((scope) => ['awaiting-approval', 'failed', 'held'].includes(results.get(scope)!.outcome))) {
      return [...results.values()];
    }
  }
  const done = new Set(
    open.filter((one) => results.get(one)!.outcome !== 'unchanged').map(({ scope }) => scope.application),
  );
  const unchanged = request.scopes
    .filter(({ application }) => !done.has(application))
    .map(({ application }) => describeScope({ namespace: request.namespace, application }));
  return [...results.values(), ...(wait === undefined ? [] : await awaitUnchanged(store, unchanged, plan, options))];
}

/** A scope without changes is published only so that Corral remembers the folder, which needs no stages. */
const noteOf = (plan: ScopePlan, note: ApplyOptions['note']): ApplyOptions['note'] =>
  hasChanges(plan) ? note : { source: note.source, ...mergeOptionsOf(note), force: note.force };

/**
 * Checks the right to change schemas before anything is released. A plan requires only the reader role, so a writer would otherwise release
 * applications up to the first changed schema, and then fail.
 */
async function checkSchemaRights(store: ConfigApi, releases: readonly Release[]): Promise<void> {
  const release = releases.find(({ schemas = {} }) => Object.keys(schemas).length > 0);
  if (release === undefined) return;
  try {
    const { expectedRelease: _expected, ...content } = release;
    await store.check(content);
  } catch (error) {
    if (isProblem(error, 'forbidden')) {
      throw new CommandFailedError(`${error.message} to change schemas; nothing was released`, { cause: error });
    }
    // A rejection is ignored, because the plan has validated the end state, and this release alone may be invalid until the others are
    // made.
    if (!isRejection(error)) throw error;
  }
}

/**
 * Waits for the unchanged scopes too, and returns those whose release is not in force. An earlier run may have made a release, and ended
 * before the instances rejected it.
 */
async function awaitUnchanged(
  store: ConfigApi,
  scopes: readonly string[],
  plan: NamespacePlan,
  options: ApplyOptions,
): Promise<Applied[]> {
  const failures: Applied[] = [];
  for (const scope of scopes) {
    const failedRelease = plan.scopes.find((each) => describeScope(each.scope) === scope)?.failedRelease;
    const release = failedRelease ?? (await store.status(checkScope(scope))).release;
    if (release === 0) continue;
    if (failedRelease === undefined && (await reportIfInForce(store, scope, release, options))) {
      // A folder has the applications of many teams, so a restart that one of them has put off does not fail the run.
      const pending = await pendingRestartOf(store, scope);
      if (pending !== undefined) await options.say(pending);
      continue;
    }
    const { error, isSuspected } = await awaitRelease(store, scope, release, options);
    if (error !== undefined) failures.push({ scope, outcome: 'failed', release, error, isSuspected });
  }
  return failures;
}

async function publish(store: ConfigApi, plan: ScopePlan, request: Release, say: Say): Promise<Applied> {
  const scope = describeScope(plan.scope);
  if (plan.held !== undefined) return { scope, outcome: 'held', error: plan.held };
  if (plan.rollingOut !== undefined) return { scope, outcome: 'rolling-out', release: plan.rollingOut };
  try {
    const { isUnchanged, release: made, strategySkipped } = await store.publish(request);
    if (isUnchanged === true) return { scope, outcome: 'unchanged' };
    const { release, staged } = made;
    await say(`${staged ? 'rolling out' : 'released'} ${scope} ${release}`);
    if (strategySkipped !== undefined) await say(skippedInWords(strategySkipped));
    return { scope, outcome: staged ? 'rolling-out' : 'released', release, strategySkipped };
  } catch (error) {
    if (!isRejection(error)) throw error;
    const isProposed = error.kind === 'approval-required';
    await say(isProposed ? error.message : `failed to release ${scope}: ${error.message}`);
    return isProposed
      ? { scope, outcome: 'awaiting-approval', approval: error.extras.members?.approval }
      : { scope, outcome: 'failed', error: error.message };
  }
}
