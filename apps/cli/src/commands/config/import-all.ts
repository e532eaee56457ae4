import { type ConfigApi, isProblem, unlessMissing } from '@corral/api';
import { checkScope, describeScope, documentId } from '@corral/live-config/internal';
import { isDeepStrictEqual } from 'node:util';
import type { ImportedDocument, ImportedSchema } from '../../config-import/imported-document.js';
import { Progress } from '../../output/progress.js';
import { printWarnings } from './document-options.js';
import { documentIfAny, isRejection } from './with-store.js';

/** The documents and schemas to import, for any number of applications. */
export interface Imported {
  readonly documents: readonly ImportedDocument[];
  readonly schemas: readonly ImportedSchema[];
  /** The documents of these scopes were made from the given releases, and must not replace later ones. */
  readonly expectedReleases?: ReadonlyMap<string, number>;
}

/** The namespace and the comment of an import. */
export interface ImportTarget {
  readonly namespace: string;
  readonly comment: string;
  /** Whether the import only reports what it would release. */
  readonly isPlan: boolean;
  readonly force?: boolean | undefined;
}

/** What has become of an application. */
export interface ImportResult {
  readonly scope: string;
  readonly documents: readonly string[];
  readonly result: string;
  readonly isFailed: boolean;
}

/** Makes a release of the changed documents and schemas for each application. If one release is invalid, none is made. */
export async function importAll(store: ConfigApi, imported: Imported, target: ImportTarget): Promise<ImportResult[]> {
  const plans = await planAll(store, imported, target);
  const isInvalid = plans.some(({ row }) => row.isFailed);
  if (target.isPlan) return plans.map(({ row }) => row);
  const progress = new Progress('applications', plans.length);
  const results: ImportResult[] = [];
  for (const { changed, force, row } of plans) {
    if (changed === undefined) results.push(row);
    else if (isInvalid) results.push({ ...row, result: 'not released, because others failed' });
    else if (results.some((each) => lacksSecrets(each, row, plans)))
      results.push({ ...row, result: 'not released, because the defaults must be encrypted first', isFailed: true });
    else {
      const note = { comment: target.comment, expectedRelease: imported.expectedReleases?.get(row.scope) };
      const publishing = store.publish({ ...checkScope(row.scope), ...requestOf(changed), force, ...note });
      results.push(
        await publishing.then(
          ({ release }) => ({
            ...row,
            result: `release ${release.release}${release.staged === true ? ', rolling out' : ''}`,
          }),
          (error: unknown) => failed(row, error),
        ),
      );
    }
    progress.add();
  }
  progress.end();
  return results;
}

/** A value that overrides a secret is encrypted only if the defaults have that secret already, and not while they await approval. */
function lacksSecrets(defaults: ImportResult, { scope }: ImportResult, plans: readonly Plan[]): boolean {
  const { documents = [] } = plans.find(({ row }) => row.scope === defaults.scope)?.changed ?? {};
  const hasSecrets = documents.some(({ content }) => content.includes('{encrypt}'));
  return defaults.isFailed && hasSecrets && scope.startsWith(`${defaults.scope}/`);
}

interface Plan {
  /** The documents and schemas that differ. The field is absent if there is nothing to release. */
  readonly changed?: Imported;
  readonly force?: true | undefined;
  readonly row: ImportResult;
}

/** Checks the release of each application. The defaults come first. */
async function planAll(
  store: ConfigApi,
  { documents, schemas }: Imported,
  { force: isForced, isPlan, namespace }: ImportTarget,
): Promise<Plan[]> {
  const scopeOf = (place: Pick<ImportedDocument, 'application' | 'namespace'>): string =>
    describeScope({ namespace: place.namespace ?? namespace, application: place.application });
  const scopes = [...new Set([...documents, ...schemas].map(scopeOf))].sort(
    (a, b) => Number(a.includes('/')) - Number(b.includes('/')),
  );
  const plans: Plan[] = [];
  for (const scope of scopes) {
    const own = {
      documents: documents.filter((document) => scopeOf(document) === scope),
      schemas: schemas.filter((schema) => scopeOf(schema) === scope),
    };
    const row = { scope, documents: namesOf(own), result: 'unchanged', isFailed: false };
    const hasNewDefaults = plans.some((plan) => plan.changed !== undefined && scope.startsWith(`${plan.row.scope}/`));
    try {
      const changed = await changedOf(store, scope, own);
      if (changed.documents.length + changed.schemas.length === 0) {
        plans.push({ row });
        continue;
      }
      // The source vouches for the name and the values of an application that is new here.
      const force = isForced === true || (await store.status(checkScope(scope))).lastRelease === 0 || undefined;
      const violation = await store.check({ ...checkScope(scope), ...requestOf(changed), force }).then(
        () => undefined,
        (error: unknown) => {
          // A schema may need the new defaults, so a violation is final only after they have been released.
          if (hasNewDefaults && isProblem(error, 'not-valid-configuration')) return error.message;
          throw error;
        },
      );
      // The check has decided, so the plan is asked only for its warnings.
      const plan = await store
        .planRelease({ ...checkScope(scope), ...requestOf(changed), force: true })
        .catch(() => undefined);
      printWarnings(plan?.warnings.map((warning) => `${scope}: ${warning}`));
      const isWaiting = (await store.status(checkScope(scope))).rollout !== undefined;
      const result = isWaiting
        ? 'has to wait for the end of a gradual release'
        : `would be released${violation === undefined ? '' : ` if the new defaults fix this: ${violation}`}`;
      if (isWaiting && !isPlan) plans.push({ row: { ...row, result: `failed: ${result}`, isFailed: true } });
      else plans.push({ changed, force, row: { ...row, documents: namesOf(changed), result } });
    } catch (error) {
      plans.push({ row: failed(row, error) });
    }
  }
  return plans;
}

function failed(row: ImportResult, error: unknown): ImportResult {
  if (!isRejection(error)) throw error;
  return { ...row, result: `failed: ${error.message}`, isFailed: true };
}

const namesOf = ({ documents, schemas }: Imported): string[] => [
  ...documents.map(documentId),
  ...schemas.map(({ name }) => `schema:${name}`),
];

/** Returns the documents and schemas that the scope lacks, or has with other content. */
async function changedOf(store: ConfigApi, scope: string, { documents, schemas }: Imported): Promise<Imported> {
  const changed: { documents: ImportedDocument[]; schemas: ImportedSchema[] } = { documents: [], schemas: [] };
  for (const document of documents) {
    const before = await documentIfAny(store, scope, document);
    if (before?.content !== document.content || before.format !== document.format) changed.documents.push(document);
  }
  for (const schema of schemas) {
    const before = await store.schema({ ...checkScope(scope), name: schema.name }).catch(unlessMissing);
    if (!isDeepStrictEqual(before, schema.schema)) changed.schemas.push(schema);
  }
  return changed;
}

const requestOf = ({ documents, schemas }: Imported) => ({
  changes: documents.map(({ profile, name, format, content }) => ({ profile, name, format, content })),
  schemas: Object.fromEntries(schemas.map(({ name, schema }) => [name, schema])),
});
