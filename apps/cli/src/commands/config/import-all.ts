import { type ConfigApi, isProblem, unlessMissing } from '@corral/api';
import { inBatches } from '@corral/api/internal';
import type { DesiredScope } from '@corral/live-config';
import { checkScope, describeScope, documentId } from '@corral/live-config/internal';
import { isDeepStrictEqual } from 'node:util';
import { Progress } from '../../output/progress.js';
import type { Release } from './as-code/checked-plan.js';
import { printWarnings } from './document-options.js';
import { documentIfAny, isRejection } from './with-store.js';

/** A plan is work for the platform, so few are asked for at once. */
const PLANS_AT_ONCE = 8;

/** What is imported into one scope. Without `namespace`, it goes into the one that the import names. */
export interface ImportedScope extends DesiredScope {
  readonly namespace?: string;
  /** The documents were made from this release, and must not replace a later one. */
  readonly expectedRelease?: number | undefined;
}

/** The namespace and the comment of an import. */
export interface ImportTarget {
  readonly namespace: string;
  readonly comment: string;
  readonly dryRun?: boolean | undefined;
  readonly force?: boolean | undefined;
}

/** What has become of an application. */
export interface ImportResult {
  readonly scope: string;
  readonly documents: readonly string[];
  readonly result: string;
  readonly isFailed: boolean;
}

interface Plan {
  /** The release of what differs. The field is absent if there is nothing to release. */
  readonly release?: Release;
  readonly row: ImportResult;
}

/** Makes a release of the changed documents and schemas for each application. If one release is invalid, none is made. */
export async function importAll(
  store: ConfigApi,
  scopes: readonly ImportedScope[],
  target: ImportTarget,
): Promise<ImportResult[]> {
  const plans: Plan[] = [];
  // The defaults come first.
  const orderOf = ({ application, namespace }: ImportedScope): string =>
    `${Number(application !== undefined)} ${namespace}/${application}`;
  const sorted = scopes.toSorted((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1));
  for (const group of [sorted.filter((each) => !each.application), sorted.filter((each) => each.application)])
    plans.push(...(await inBatches(group, (scope) => planOne(store, scope, target, plans), PLANS_AT_ONCE)));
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
    const { release, staged } = (await store.publish(request)).release;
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

/** `earlier` has the plan of the defaults. */
async function planOne(
  store: ConfigApi,
  imported: ImportedScope,
  target: ImportTarget,
  earlier: readonly Plan[],
): Promise<Plan> {
  const { application, expectedRelease, namespace = target.namespace } = imported;
  const scope = { namespace, application };
  const row = { scope: describeScope(scope), documents: namesOf(imported), result: 'unchanged', isFailed: false };
  const hasNewDefaults = earlier.some((plan) => plan.release !== undefined && plan.row.scope === namespace);
  try {
    const changed = await changedOf(store, row.scope, imported);
    if (namesOf(changed).length === 0) return { row };
    const { lastRelease, rollout } = await store.status(checkScope(row.scope));
    // The source vouches for the name and the values of an application that is new here.
    const force = target.force === true || lastRelease === 0 || undefined;
    const request = { ...scope, changes: changed.documents, schemas: changed.schemas, force };
    let result = 'would be released';
    try {
      printWarnings((await store.planRelease(request)).warnings.map((warning) => `${row.scope}: ${warning}`));
    } catch (error) {
      // A schema may need the new defaults, so a violation is final only after they have been released.
      if (!hasNewDefaults || !isProblem(error, 'not-valid-configuration')) throw error;
      result += ` if the new defaults fix this: ${error.message}`;
    }
    if (rollout !== undefined) result = 'has to wait for the end of a gradual release';
    if (rollout !== undefined && target.dryRun !== true)
      return { row: { ...row, result: `failed: ${result}`, isFailed: true } };
    return { release: { ...request, expectedRelease }, row: { ...row, documents: namesOf(changed), result } };
  } catch (error) {
    return { row: failed(row, error) };
  }
}

function failed(row: ImportResult, error: unknown): ImportResult {
  if (!isRejection(error)) throw error;
  return { ...row, result: `failed: ${error.message}`, isFailed: true };
}

const namesOf = ({ documents, schemas = {} }: DesiredScope): string[] => [
  ...documents.map(documentId),
  ...Object.keys(schemas).map((name) => `schema:${name}`),
];

/** Returns the documents and schemas that the scope lacks, or has with other content. */
async function changedOf(
  store: ConfigApi,
  scope: string,
  { documents, schemas = {} }: DesiredScope,
): Promise<DesiredScope> {
  const changed = { documents: [] as DesiredScope['documents'][number][], schemas: {} as Record<string, unknown> };
  for (const { content, format, name, profile } of documents) {
    const before = await documentIfAny(store, scope, { name, profile });
    if (before?.content !== content || before.format !== format)
      changed.documents.push({ name, profile, format, content });
  }
  for (const [name, schema] of Object.entries(schemas)) {
    const before = await store.schema({ ...checkScope(scope), name }).catch(unlessMissing);
    if (!isDeepStrictEqual(before, schema)) changed.schemas[name] = schema;
  }
  return changed;
}
