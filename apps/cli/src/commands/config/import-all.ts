import type { Command } from '@commander-js/extra-typings';
import { type ConfigApi, isProblem, ProblemError, type ScopeContents } from '@corral/api';
import type { DesiredScope, MergeOptions, ReleasePlan } from '@corral/live-config';
import { describeScope, documentId, targetsIn } from '@corral/live-config/internal';
import { inBatches } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import { CommandFailedError, Exit, ExitCode } from '../../command.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { outputOption, show } from '../../output/output-option.js';
import { Progress } from '../../output/progress.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { tableOf } from '../../print-lines.js';
import type { Release } from './as-code/checked-plan.js';
import { driftLines } from './as-code/plan-lines.js';
import { keyFileOption, printWarnings } from './document-options.js';
import type { StoredScopes } from './stored-scopes.js';
import { isRejection } from './with-store.js';

/** One request for plans stays within these limits, so that a platform with the default settings accepts it. */
const BATCH = { releasesMax: 2000, bytesMax: 4 * 1024 * 1024 };
/** A plan is work for the platform, so few single ones are asked for at once. */
const PLANS_AT_ONCE = 8;

/** What is imported into one scope. Without `namespace`, it goes into the one that the import names. */
export interface ImportedScope extends DesiredScope {
  readonly namespace?: string;
  /** The documents were made from this release, and must not replace a later one. */
  readonly expectedRelease?: number | undefined;
}

/** The namespace and the comment of an import. */
interface ImportTarget extends MergeOptions {
  readonly namespace: string;
  readonly comment: string;
  readonly dryRun?: boolean | undefined;
  readonly force?: boolean | undefined;
  /** The name under which the source is remembered, so that the next import releases only what has changed in it. */
  readonly file?: string | undefined;
}

/** What has become of an application. */
interface ImportResult {
  readonly scope: string;
  readonly documents: readonly string[];
  readonly result: string;
  /** Whether the application lacks what the import has for it. */
  readonly isFailed: boolean;
  /** Whether an approval is all that is missing. */
  readonly isProposed?: true;
}

interface Plan {
  /** The release of what differs. The field is absent if there is nothing to release. */
  readonly release?: Release;
  readonly row: ImportResult;
}

type Outcome = ReleasePlan | ProblemError;

/** Makes a release of the changed documents and schemas for each application. If one release is invalid, none is made. */
export async function importAll(
  stored: StoredScopes,
  scopes: readonly ImportedScope[],
  target: ImportTarget,
): Promise<ImportResult[]> {
  const { store } = stored;
  // The defaults come first.
  const orderOf = ({ application, namespace }: ImportedScope): string =>
    `${Number(application !== undefined)} ${namespace}/${application}`;
  const sorted = scopes.toSorted((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1));
  const drafts = await inBatches(sorted, (scope) => draftOf(stored, scope, target), PLANS_AT_ONCE);
  const outcomes = new Map<Release, Outcome>();
  for (const batch of batchesOf(drafts.flatMap(({ release }) => release ?? [])))
    for (const [i, outcome] of (await planBatch(store, batch)).entries()) outcomes.set(batch[i]!, outcome);
  const plans: Plan[] = [];
  for (const { release, row } of drafts)
    plans.push(release === undefined ? { row } : judge({ release, row }, outcomes.get(release)!, target, plans));
  if (target.dryRun === true) return plans.map(({ row }) => row);
  const isInvalid = plans.some(({ row }) => row.isFailed);
  const progress = new Progress('applications', plans.length);
  const results: ImportResult[] = [];
  for (const { release, row } of plans) {
    if (release === undefined) results.push(row);
    else if (isInvalid) results.push({ ...row, result: 'not released, because others failed' });
    else if (results.some((each, i) => lacksSecrets({ ...plans[i], row: each }, row.scope)))
      results.push({ ...row, result: 'not released, because the defaults must be encrypted first', isFailed: true });
    else results.push(await publish(store, { ...release, comment: target.comment }, row));
    progress.add();
  }
  progress.end();
  return results;
}

async function publish(store: ConfigApi, request: Release, row: ImportResult): Promise<ImportResult> {
  try {
    const {
      isUnchanged,
      release: { release, staged },
    } = await store.publish(request);
    if (isUnchanged === true) return { ...row, result: 'unchanged' };
    return { ...row, result: `release ${release}${staged === true ? ', rolling out' : ''}` };
  } catch (error) {
    return failed(row, error);
  }
}

/** A value that overrides a secret is encrypted only if the defaults have that secret already, and not while they await approval. */
function lacksSecrets({ release, row }: Plan, scope: string): boolean {
  const hasSecrets = release?.changes.some(({ content }) => content?.includes('{encrypt}')) === true;
  return row.isFailed && hasSecrets && scope.startsWith(`${row.scope}/`);
}

/** Returns the release of what differs from the stored scope. */
async function draftOf(stored: StoredScopes, imported: ImportedScope, target: ImportTarget): Promise<Plan> {
  const { application, expectedRelease, namespace = target.namespace } = imported;
  const scope = { namespace, application };
  const row = { scope: describeScope(scope), documents: namesOf(imported), result: 'unchanged', isFailed: false };
  try {
    const present = await stored.read(scope);
    const { file, keep, reapply, take } = target;
    const changed = changedOf(present, imported);
    // A file that equals the stored documents may still differ from its last import, which only its plan shows.
    if (namesOf(changed).length === 0 && file === undefined) return { row };
    // A file is recognized by its first document, so it is sent whole.
    const { documents: changes, schemas } =
      file === undefined ? changed : changedOf({ documents: [], schemas: {} }, imported);
    // The source vouches for the name and the values of an application that is new here.
    const force = target.force === true || (await stored.isNew(scope)) || undefined;
    const release = { ...scope, changes, schemas, file, reapply, take, keep, force, expectedRelease };
    return { release, row: namesOf(changed).length === 0 ? row : { ...row, documents: namesOf(changed) } };
  } catch (error) {
    return { row: failed(row, error) };
  }
}

function batchesOf(releases: readonly Release[]): Release[][] {
  const batches: Release[][] = [];
  let bytes = 0;
  for (const release of releases) {
    const [last, own] = [batches.at(-1), Buffer.byteLength(JSON.stringify(release))];
    const fits =
      last?.[0]?.namespace === release.namespace && last.length < BATCH.releasesMax && bytes + own <= BATCH.bytesMax;
    if (fits) last.push(release);
    else batches.push([release]);
    bytes = (fits ? bytes : 0) + own;
  }
  return batches;
}

/** A batch is refused as a whole for one malformed release, or for a token of single applications. Each release then gets its own answer. */
async function planBatch(store: ConfigApi, batch: readonly Release[]): Promise<Outcome[]> {
  const { namespace } = batch[0]!;
  const releases = batch.map(({ application, changes, file, force, keep, reapply, schemas, take }) => ({
    application,
    changes,
    file,
    force,
    reapply,
    take,
    keep,
    schemas,
  }));
  try {
    const { outcomes } = await store.planReleases({ namespace, releases });
    return outcomes.map(({ plan, refusal }) => plan ?? new ProblemError(refusal!.kind, refusal!.detail));
  } catch (error) {
    if (!isProblem(error, 'forbidden', 'invalid-input', 'too-large')) throw error;
  }
  const planAlone = (release: (typeof releases)[number]): Promise<Outcome> =>
    store.planRelease({ namespace, ...release }).catch((error: unknown) => {
      if (!isRejection(error)) throw error;
      return error;
    });
  return inBatches(releases, planAlone, PLANS_AT_ONCE);
}

/** `earlier` has the plan of the defaults. */
function judge(
  { release, row }: Required<Plan>,
  outcome: Outcome,
  target: ImportTarget,
  earlier: readonly Plan[],
): Plan {
  if (outcome instanceof ProblemError) {
    // A schema or a reference may need the new defaults, so a violation is final only after they have been released.
    const hasNewDefaults = earlier.some((plan) => plan.release !== undefined && plan.row.scope === release.namespace);
    const refersToShared = release.changes.some(({ content = '' }) =>
      targetsIn(content).some(({ isShared }) => isShared),
    );
    const mayNeedThem =
      outcome.kind === 'not-valid-configuration' || (outcome.kind === 'invalid-input' && refersToShared);
    if (!hasNewDefaults || !mayNeedThem) return { row: failed(row, outcome) };
    return { release, row: { ...row, result: `would be released if the new defaults fix this: ${outcome.message}` } };
  }
  printWarnings([...outcome.warnings, ...driftLines(outcome.kept)].map((warning) => `${row.scope}: ${warning}`));
  if (release.file !== undefined && outcome.documents.length === 0)
    return outcome.news === undefined || outcome.rollingOut !== undefined ? { row } : { release, row };
  if (outcome.rollingOut === undefined) return { release, row: { ...row, result: 'would be released' } };
  const result = 'has to wait for the end of a gradual release';
  return target.dryRun === true
    ? { release, row: { ...row, result } }
    : { row: { ...row, result: `failed: ${result}`, isFailed: true } };
}

function failed(row: ImportResult, error: unknown): ImportResult {
  if (!isRejection(error)) throw error;
  if (error.kind === 'approval-required') return { ...row, result: error.message, isFailed: true, isProposed: true };
  return { ...row, result: `failed: ${error.message}`, isFailed: true };
}

const namesOf = ({ documents, schemas = {} }: DesiredScope): string[] => [
  ...documents.map(documentId),
  ...Object.keys(schemas).map((name) => `schema:${name}`),
];

/** Returns the documents and schemas that the scope lacks, or has with other content. */
function changedOf(
  present: Pick<ScopeContents, 'documents' | 'schemas'>,
  { documents, schemas = {} }: DesiredScope,
): DesiredScope {
  const stored = new Map(present.documents.map((document) => [documentId(document), document]));
  return {
    documents: documents.flatMap(({ content, format, name, profile }) => {
      const before = stored.get(documentId({ name, profile }));
      return before?.content === content && before.format === format ? [] : { name, profile, format, content };
    }),
    schemas: Object.fromEntries(
      Object.entries(schemas).filter(([name, schema]) => !isDeepStrictEqual(present.schemas[name], schema)),
    ),
  };
}

/**
 * Prints the table of releases, and then the warnings, because the table alone would suggest that everything was imported.
 * @throws Exit if a release failed, or awaits approval
 */
export async function showImport(
  options: Parameters<typeof show>[0],
  results: readonly ImportResult[],
  warnings: readonly string[],
): Promise<void> {
  await show(options, results, () =>
    tableOf([
      ['scope', 'documents', 'result'],
      ...results.map((row) => [row.scope, row.documents.join(' '), row.result]),
    ]),
  );
  printNotes(warnings);
  const missing = results.filter(({ isFailed }) => isFailed);
  if (missing.length > 0)
    throw new Exit(missing.every(({ isProposed }) => isProposed) ? ExitCode.awaitsApproval : ExitCode.failure);
}

export function printNotes(lines: readonly string[] = []): void {
  for (const line of lines) console.error(`corral: ${withoutControls(line)}`);
}

/** Defines an import with the flags that all have. */
export const importCommand = (group: Command, name: string, what: string, description: string) =>
  viaPlatform(group.command(name))
    .summary(what)
    .description(`Release ${what}, one release for each application. ${description}Unchanged documents are skipped.`)
    .argument('<path>', what)
    .option('--dry-run', 'preview without publishing')
    .option('--force', 'import although some keys or files are skipped, or running replicas reject the result')
    .addOption(keyFileOption())
    .addOption(outputOption());

/** @throws CommandFailedError if an import would leave something out, and its user has not accepted that */
export function refuseSkipping(
  skipped: readonly string[],
  options: { readonly dryRun?: boolean; readonly force?: boolean },
): void {
  if (skipped.length > 0 && options.force !== true && options.dryRun !== true)
    throw new CommandFailedError(
      withoutControls(`${skipped.join('; ')}; nothing was released. To import the rest, pass --force`),
    );
}
