import type { Command } from '@commander-js/extra-typings';
import type { ConfigApi } from '@corral/api';
import type { NamespacePlan, PlanRequest } from '@corral/live-config';
import { describeScope, documentId, hasChanges } from '@corral/live-config/internal';
import { CommandFailedError, Exit, ExitCode } from '../../../command.js';
import { notes } from '../../../command-line/help-text.js';
import { type OutputOptions, outputOption, show } from '../../../output/output-option.js';
import { viaPlatform } from '../../../platform/platform-options.js';
import { waitingOf } from '../await-release.js';
import {
  canaryOption,
  emergencyOption,
  keyFileOption,
  printWarnings,
  releasing,
  rolloutOf,
  stagesOf,
} from '../document-options.js';
import { type StoreOptions, targetFlagOf, withStore, withWritableStore } from '../with-store.js';
import { type Applied, applyPlan } from './apply-plan.js';
import { checkedPlan } from './checked-plan.js';
import { commitOf } from './commit-of.js';
import { type CheckedPlan, planLines, printable } from './plan-lines.js';
import { readFolder } from './read-folder.js';

export const APPLY_EXIT_CODES = { [ExitCode.awaitsApproval]: 'changes await approval' };

const ofFolder = (parent: Command, name: string, summary: string) =>
  viaPlatform(parent.command(name))
    .summary(summary)
    .argument('<folder>', 'with APPLICATION/main.yaml, as "corral config export" writes it')
    .requiredOption('--namespace <name>', 'target namespace')
    .option('--prune', 'delete documents and schemas that the folder lacks')
    .option('--reapply', 'also replace the keys that an emergency or a rollback has set')
    .option('--preflight', 'ask running instances to validate the changes')
    .addOption(keyFileOption());

export function definePlanAndApply(parent: Command): void {
  ofFolder(parent, 'plan', 'show what applying a folder would change')
    .description(
      'Validate a folder, and show the changed values, the affected instances and edits made elsewhere. Nothing is written.',
    )
    .addOption(canaryOption())
    .option('--rollout <strategy>', 'check the stages of a strategy or a YAML file against the running instances')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral config plan from-corral --namespace live'],
        exitCodes: { 0: 'no changes', 1: 'errors', [ExitCode.hasChanges]: 'changes' },
      }),
    )
    .action(async (folder, { namespace, preflight = false, prune, ...options }) => {
      const desired = { namespace, scopes: readFolder(folder), prune, reapply: options.reapply };
      const plan = await withStore(options, async (store) => {
        const request = { ...desired, ...stagesOf(options) };
        await warnOfEmergencies(store, request);
        return checkedPlan(store, request, preflight);
      });
      await show(options, plan, () => planLines(plan));
      if (hasErrors(plan)) throw new Exit();
      if (plan.scopes.some((scope) => hasChanges(scope) || scope.kept)) throw new Exit(ExitCode.hasChanges);
    });
  releasing(ofFolder(parent, 'apply', 'release a folder'))
    .description(
      'Validate the whole folder, then make one release for each application that differs. After an interruption, run the same command again.',
    )
    .option('--plan <hash>', 'fail if this plan is stale')
    .addOption(emergencyOption('skip approval and strategy, and override rollbacks; abort a running rollout first'))
    .option('--commit <id>', "recorded in the history; the folder's git commit by default")
    .addHelpText(
      'after',
      notes({ examples: ['corral config apply from-corral --namespace live'], exitCodes: APPLY_EXIT_CODES }),
    )
    .action(
      async (folder, { comment, commit, namespace, plan: expected, preflight = false, prune, wait, ...options }) => {
        const desired = { namespace, scopes: readFolder(folder), prune, resumes: expected, reapply: options.reapply };
        await withWritableStore(options, namespace, async (store) => {
          const request = { ...desired, ...stagesOf(options) };
          const note = { comment, emergency: options.emergency, ...rolloutOf(options) };
          await warnOfEmergencies(store, request);
          const plan = await (options.emergency === undefined ? checkedPlan : emergencyPlan)(store, request, preflight);
          await reviewPlan(options, plan);
          if ((expected ?? plan.hash) !== plan.hash) {
            throw new CommandFailedError(
              `plan ${expected} is stale: the folder or the namespace has changed; nothing was released`,
            );
          }
          const source = { plan: plan.hash, commit: commit ?? commitOf(folder) };
          const results = await applyPlan(store, request, plan, {
            note: { ...note, source },
            chosenContext: (options as StoreOptions).chosenContext,
            ...waitingOf(options, wait),
          });
          await claim(store, request, plan);
          await warnOfProposals(store, request, results, options);
          await showResults(options, plan, results);
        });
      },
    );
}

/** An emergency has no stages. It insists against rollbacks, but must not undo the repair of another emergency. */
async function emergencyPlan(store: ConfigApi, request: PlanRequest, preflight: boolean): Promise<CheckedPlan> {
  const usual = await store.plan(request);
  const reapply = keptKeysIn(usual, 'emergency').length === 0;
  const returning = reapply ? keptKeysIn(usual, 'rollback', 'abort') : [];
  if (returning.length > 0) printWarnings([`--emergency releases again what was taken back: ${returning.join(', ')}`]);
  const plan = await checkedPlan(store, { ...request, reapply }, preflight);
  return { ...plan, scopes: plan.scopes.map((scope) => ({ ...scope, stages: undefined, groups: undefined })) };
}

function keptKeysIn({ scopes }: NamespacePlan, ...causes: readonly string[]): string[] {
  const names = scopes.flatMap(({ kept = [], scope }) =>
    kept.flatMap(({ cause, document, name }) =>
      causes.includes(cause) ? `${name || document} of ${describeScope(scope)}` : [],
    ),
  );
  return [...new Set(names)];
}

/** `--reapply` covers the whole namespace, so a writer who means one application has to learn of the others. */
async function warnOfEmergencies(store: ConfigApi, request: PlanRequest): Promise<void> {
  const keys =
    request.reapply === true ? keptKeysIn(await store.plan({ ...request, reapply: false }), 'emergency') : [];
  if (keys.length > 0) printWarnings([`--reapply replaces what an emergency has set: ${keys.join(', ')}`]);
}

/** The releases have been made, so a failure must not fail the command. */
async function claim(store: ConfigApi, { namespace, prune, scopes }: PlanRequest, plan: NamespacePlan): Promise<void> {
  const matched = new Map(plan.matched?.map(({ application, release }) => [application, release]));
  const claimed = scopes.map(({ application, documents }) => ({
    application,
    documents: documents.map(documentId),
    matched: matched.get(application),
  }));
  await store.claim({ namespace, prune, scopes: claimed }).catch(() => undefined);
}

/** A proposal outlives the commit that has made it, so its approval can release what the folder has since reverted. */
async function warnOfProposals(
  store: ConfigApi,
  { namespace, scopes }: PlanRequest,
  results: readonly Applied[],
  options: StoreOptions,
): Promise<void> {
  // The releases have been made, so a list that cannot be read must not fail the command.
  const { approvals } = await store.approvals({ namespace }).catch(() => ({ approvals: [] }));
  for (const { id, scope, status } of approvals) {
    const name = describeScope(scope);
    const result = results.find((each) => each.scope === name);
    const isWanted = result?.approval === id || result?.outcome === 'skipped';
    if (status === 'pending' && !isWanted && scopes.some(({ application }) => application === scope.application))
      printWarnings([
        `proposal ${id} for ${name} is pending, but is not this folder's; if it is obsolete, run "corral config reject ${namespace} ${id} REASON${targetFlagOf(options)}"`,
      ]);
  }
}

const hasErrors = ({ scopes }: CheckedPlan): boolean => scopes.some(({ errors }) => errors.length > 0);

/** Prints a plan for people, and ends the command if it has errors. */
export async function reviewPlan(options: OutputOptions, plan: CheckedPlan): Promise<void> {
  if (options.output === 'table' || hasErrors(plan)) await show(options, { plan, results: [] }, () => planLines(plan));
  if (hasErrors(plan)) throw new CommandFailedError('the plan has errors; nothing was released');
}

/** Ends the command with the exit code of the worst result. */
export async function showResults(
  options: OutputOptions,
  plan: CheckedPlan,
  results: readonly Applied[],
): Promise<void> {
  const having = (wanted: Applied['outcome']): string[] =>
    results.filter(({ outcome }) => outcome === wanted).map(({ scope }) => scope);
  const skipped = having('skipped');
  await show(options, { plan, results }, () =>
    skipped.length === 0 ? [] : [`left for the next run: ${skipped.join(', ')}`],
  );
  if (having('failed').length > 0) throw new CommandFailedError(`failed to apply ${having('failed').join(', ')}`);
  if (having('held').length > 0)
    throw new CommandFailedError(`held back ${having('held').join(', ')}; the plan says why`);
  const kept = plan.scopes.flatMap(({ kept: keys, scope }) => (keys === undefined ? [] : describeScope(scope)));
  const urgent = keptKeysIn(plan, 'emergency').join(', ');
  const remedy = urgent === '' ? ', or pass --reapply' : `; --reapply would undo the emergency's change of ${urgent}`;
  if (kept.length > 0)
    throw new CommandFailedError(
      printable(
        `the folder is not fully in force, because repairs of ${kept.join(', ')} were kept; change those keys in the folder${remedy}`,
      ),
    );
  if (having('awaiting-approval').length > 0) throw new Exit(ExitCode.awaitsApproval);
}
