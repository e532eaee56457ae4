import { isDeepStrictEqual } from 'node:util';
import type { Draft, DraftBuilder } from '../../plan/draft.js';
import { KeyReader } from '../../plan/key-reader.js';
import { plan } from '../../plan/plan.js';
import { CONTROLLER } from '../../plan/supplies.js';
import type { ReleaseRecord } from '../../records/record.js';
import type { OutsideEdit, RollbackOptions } from '../../records/types.js';
import { budgetOf } from '../../values/background/run-in-background.js';
import { checkOptionNames } from '../../values/check-value.js';
import { ForbiddenError, InvalidInputError, NotFoundError, ValidationError } from '../../values/errors.js';
import type { FlatKeys } from '../../values/keys/key-names.js';
import { checkText, describeScope, documentId, type Scope } from '../../values/names.js';
import { previousRelease, releasesBackwards, withdrawalsSince } from '../../znodes/withdrawals.js';
import { warnOfOtherHalves } from '../planning/application-warnings.js';
import { type ReadContext, readState } from '../planning/stored-scope.js';
import { checkRelease } from '../reading/release-history.js';
import { ROLLBACK_OPTIONS } from '../store-options.js';
import type { Intent } from './publisher.js';
import type { StateSources } from './release-changes.js';

/** `run` commits a release, or only plans it. */
export interface RollbackMaker<Result> extends StateSources {
  readonly run: (intent: Intent) => Promise<Result>;
  /** The author of a rollback that names none. */
  readonly author: string;
}

/**
 * Releases the documents of an earlier release, by default those of the previous one. `emergency` is the reason for passing the policy by.
 * @throws as `ConfigStore.rollback` and `ConfigStore.emergencyRollback`
 */
export async function rollBackTo<Result>(
  scope: Scope,
  wanted: number | undefined,
  options: RollbackOptions,
  maker: RollbackMaker<Result>,
  emergency?: { readonly reason: string },
): Promise<Result> {
  const { reader } = maker;
  const { comment, signal } = checkOptionNames(options, ROLLBACK_OPTIONS);
  if (wanted !== undefined) checkRelease('release', wanted);
  if (emergency && checkText('reason', emergency.reason).trim() === '')
    throw new InvalidInputError('reason', 'must not be empty');
  await reader.sync(scope, signal);
  const release = wanted ?? (await defaultTarget(scope, maker, signal));
  const repeats = await reader.recordOf(scope, release, signal);
  if (emergency === undefined)
    return restore(scope, { ...options, comment: comment ?? `back to release ${release}`, repeats }, maker);
  const { current } = await reader.current(scope, signal);
  const withdrawals = await withdrawalsSince(reader, { scope, current, first: release }, signal);
  if (release === 0 || release === current.rollout?.candidate.release || withdrawals.has(release))
    throw new ForbiddenError('an emergency rollback requires a release that was in force, and has not been withdrawn');
  return restore(scope, { ...options, comment: emergency.reason, repeats, isEmergency: true }, maker);
}

/** A rollout may fail a moment before its writer rolls it back, and that must not undo the good release before it. */
async function defaultTarget(scope: Scope, { reader }: StateSources, signal?: AbortSignal): Promise<number> {
  const { lastRelease, stable } = (await reader.current(scope, signal)).current;
  for (let later = lastRelease; stable !== undefined && later > stable.release; later -= 1)
    if ((await reader.intactRecord(scope, later, signal))?.isTest !== true) return stable.release;
  const inForce = await reader.intactRecord(scope, stable?.release ?? 0, signal);
  // A person who reacts to the same incident as the watch must not bring the bad keys back.
  if (inForce?.author === CONTROLLER && inForce.revertOf !== undefined)
    throw new InvalidInputError(
      'rollback',
      `was refused: release ${inForce.release} has just reverted the bad release ${inForce.revertOf}; to go back further, name a release`,
    );
  const release = await previousRelease(reader, scope, signal);
  if (release === undefined) throw new NotFoundError(`previous release of ${describeScope(scope)}`);
  return release;
}

type RestoreOptions = Omit<Intent, 'build' | 'scope' | 'touches'> &
  Pick<Draft, 'judgedBy'> & { readonly repeats: ReleaseRecord };

/**
 * The previous release is the way back in an incident, so rules that came after it must not refuse it. If the current schemas do, it is
 * judged by those that it had. They come back with it only if the undone release has replaced them, because a writer must not unbind what an
 * admin has bound since. If it no longer fits the other level of the namespace, an emergency restores it all the same.
 */
async function restore<Result>(scope: Scope, options: RestoreOptions, maker: RollbackMaker<Result>): Promise<Result> {
  const { isEmergency = false, repeats, signal, withSchemas = false } = options;
  const { reader } = maker;
  const attempt = (more: Partial<RestoreOptions>, ...warnings: string[]): Promise<Result | ValidationError> =>
    releaseAgain(scope, { ...options, ...more }, maker, warnings).catch((error: unknown) => {
      if (error instanceof ValidationError) return error;
      throw error;
    });
  const refusal = await attempt({});
  if (!(refusal instanceof ValidationError)) return refusal;
  const { changes, schemas } = (await reader.stable(scope, signal)).record;
  const hasOtherSchemas = !withSchemas && !isDeepStrictEqual(schemas, repeats.schemas);
  if (repeats.release !== (await previousRelease(reader, scope, signal))) {
    const remedy = `an admin can restore release ${repeats.release} with the schemas that it had: corral config rollback ${describeScope(scope)} ${repeats.release} --with-schemas`;
    throw hasOtherSchemas ? new ValidationError(refusal.issues, remedy) : refusal;
  }
  // A release that only binds a schema has no changes of documents, and a rollback goes back past it.
  const cameTogether = changes.length > 0;
  const outcome = cameTogether
    ? 'they came with the change that is undone, and are taken back with it'
    : 'they stay, so the next change must satisfy them';
  const note = `the current schemas reject release ${repeats.release} (${`${refusal.issues[0]!.path} ${refusal.issues[0]!.message}`.trim()}); ${outcome}`;
  const second = hasOtherSchemas
    ? await attempt(cameTogether ? { withSchemas: true } : { judgedBy: repeats.schemas }, note)
    : refusal;
  if (!(second instanceof ValidationError)) return second;
  if (isEmergency)
    return releaseAgain(scope, { ...options, skipsSchemas: true }, maker, [`the restored ${second.message}`]);
  const other = scope.application === undefined ? 'the applications that need these defaults' : 'the defaults';
  throw new ValidationError(
    second.issues,
    `if ${other} have changed since, roll them back first; an emergency rollback, as with --emergency REASON, restores the release anyway`,
  );
}

/**
 * Releases the draft of a rollback. The encryption of a key may itself be what has to be undone, because a subscriber lacks the key ring.
 * So nothing is encrypted anew in an emergency, or while a subscriber rejects a release.
 */
async function releaseAgain<Result>(
  scope: Scope,
  options: RestoreOptions,
  maker: RollbackMaker<Result>,
  notes: readonly string[],
): Promise<Result> {
  const { isEmergency, repeats, signal } = options;
  const { reader, subscribers } = maker;
  const mayEncrypt = async (): Promise<boolean> =>
    isEmergency !== true && (await subscribers.list(scope, signal)).every(({ failed }) => failed === undefined);
  const { withSchemas, withSecrets } = options;
  const rollback = {
    target: repeats,
    withSchemas,
    withSecrets,
    // The controller tries the earlier releases newest first, and goes back to the first that helps.
    blamesNext: isEmergency === true && options.author === CONTROLLER,
    mayEncrypt: maker.keys !== undefined && (await mayEncrypt()),
  };
  const build: DraftBuilder = async (base) => {
    const state = await readState(base, { scope, keys: maker.keys, reader, signal }, { isFile: false, inherited: [] });
    const { draft } = await plan({ rollback }, state, budgetOf(scope));
    const history = new KeyReader(state);
    const change = { base: base.release, keysAfter: (id: string) => history.keysInDraft(draft, id) };
    const undone = await undoneEmergencies(change, repeats.release, history, { scope, reader, signal });
    const foreign = undone.find(({ author }) => author !== CONTROLLER && author !== (options.author ?? maker.author));
    if (foreign !== undefined && options.force !== true)
      throw new InvalidInputError('rollback', `was refused: ${describeUndone(foreign)}; to undo it, pass --force`);
    const halves = await warnOfOtherHalves(base, repeats.release, { scope, reader, signal });
    const warnings = [...(draft.findings?.warnings ?? []), ...halves, ...notes, ...undone.map(describeUndone)];
    return {
      ...draft,
      ...(options.judgedBy && { judgedBy: options.judgedBy }),
      findings: { ...draft.findings, warnings, undone },
    };
  };
  return maker.run({ ...options, scope, build, touches: repeats.documents.map(documentId) });
}

const describeUndone = ({ author, comment, keys = [], release }: OutsideEdit): string =>
  `this undoes the emergency in release ${release} by ${author} (${comment}), which has set ${keys.join(', ')}`;

// Finds the emergencies that a rollback would undo.

const EDITS_MAX = 20;
const NAMES_MAX = 10;

interface Change {
  readonly base: number;
  /** Returns the keys that a document has after the change. */
  readonly keysAfter: (id: string) => Promise<FlatKeys>;
}

/** Returns the emergencies after `target` that a rollback to it undoes. */
async function undoneEmergencies(
  { base, keysAfter }: Change,
  target: number,
  history: KeyReader,
  { reader, scope, signal }: Pick<ReadContext, 'reader' | 'scope' | 'signal'>,
): Promise<OutsideEdit[]> {
  const edits: OutsideEdit[] = [];
  let count = 0;
  for await (const { record, withdrawal } of releasesBackwards(reader, scope, signal)) {
    if (withdrawal !== undefined) continue;
    if (record.release <= target || (record.emergency === true && (count += 1) > EDITS_MAX)) break;
    if (record.emergency !== true) continue;
    const { author, comment, release } = record;
    const keys = new Set<string>();
    for (const { document, name } of await history.changedBy(record)) {
      const after = (await keysAfter(document)).get(name);
      const others = [await history.keysIn(base, document), await history.keysIn(release, document)];
      if (others.every((each) => !isDeepStrictEqual(each?.get(name), after))) keys.add(name || document);
    }
    const more = keys.size > NAMES_MAX ? [`${keys.size - NAMES_MAX} more`] : [];
    if (keys.size > 0) edits.push({ release, author, comment, keys: [...[...keys].slice(0, NAMES_MAX), ...more] });
  }
  return edits;
}
