/**
 * `plan(change, state)` says what a change means. Publishing commits its result, and every preview describes the same result, so the two
 * cannot differ. It knows no znode, and has four rules:
 *
 * 1. A change is a set of keys, and is undone or repeated as one (`key-changes.ts`, `undo.ts`, `rebase.ts`).
 * 2. A source changes only what has changed in it (`sources.ts`, `merge-file.ts`).
 * 3. A value keeps its type (`values/editing/typed-value.ts`), and a secret stays secret (`keep-secrets.ts`).
 * 4. A change that cannot take effect is refused (`refusals.ts`). `publisher.ts` adds the verdicts of schemas and of running replicas.
 */
import { isDeepStrictEqual } from 'node:util';
import { rewriteSecrets } from '../records/offload.js';
import type { Supply } from '../records/record.js';
import { Pace, workOf } from '../values/background/pace.js';
import type { TimeBudget } from '../values/background/run-in-background.js';
import type { SourceFormat } from '../values/documents.js';
import { overridesDocument } from '../values/effective.js';
import { type EncryptableDocument, hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import { InvalidInputError } from '../values/errors.js';
import { DeclaredKeys, unreadInWords } from '../values/keys/declared-keys.js';
import { byId, describeScope, documentId, type Scope } from '../values/names.js';
import { isSharedDocument } from '../values/references/marks.js';
import { type ConfigValue, leavesOf } from '../values/tree.js';
import { keepSuppliedCopies } from './copied-variables.js';
import { applyChanges, type Draft, prepareChanges, type PreparedChange, withSchemas } from './draft.js';
import { resolveFlagSteps } from './flag-edits.js';
import type { Change, Proposed, Rollback, State } from './inputs.js';
import { checkFileReplacesNoSecret, checkWritesNoWholeSecret, keepSecrets } from './keep-secrets.js';
import { KeyReader, reveal } from './key-reader.js';
import { type MergedFile, mergeFile } from './merge-file.js';
import { isSameValue, isSecret } from './merge-keys.js';
import { checkKeysAreMeant } from './misspelt-keys.js';
import { onlyNarrowsFlags } from './narrowed-flags.js';
import { planProposed } from './rebase.js';
import { checkEditsAreMeant, checkEffect, checkKeepsFiles, checkSpelling, type Surroundings } from './refusals.js';
import { resolveEdits } from './resolve-edits.js';
import { valuesOf } from './restore-keys.js';
import { unlessUnreadable } from './secret-holders.js';
import { checkOrderIsStated } from './source-doubts.js';
import { comesFromSource, identifySource, type Source, supplyOf } from './sources.js';
import { planRollback, resolveRevert } from './undo.js';
import { findFailedRelease } from './undone-changes.js';

export interface Plan {
  readonly draft: Draft;
}

export interface ChangePlan extends Plan {
  /** The documents that the scope has afterwards, as they are stored. */
  readonly documents: readonly EncryptableDocument[];
  /** For each edit, the values that it replaces. */
  readonly replaced: readonly (readonly ConfigValue[])[];
}

/** A change whose documents exist already. */
type StoredChange = { readonly proposed: Proposed } | { readonly rollback: Rollback };

/** @throws InvalidInputError | ParseError | TooLargeError | NotFoundError | KeyMissingError | ConflictError */
export function plan(change: Change, state: State, budget: TimeBudget): Promise<ChangePlan>;
export function plan(change: StoredChange, state: State, budget: TimeBudget): Promise<Plan>;
export async function plan(change: Change | StoredChange, state: State, budget: TimeBudget): Promise<Plan> {
  if ('changes' in change) return planChange(change, state, budget);
  // A rollback is the way out of an incident, and a proposal has passed the refusals already.
  return {
    draft: await ('rollback' in change ? planRollback(change.rollback, state) : planProposed(change.proposed, state)),
  };
}

async function planChange(change: Change, state: State, budget: TimeBudget): Promise<ChangePlan> {
  const { force = false, revert } = change;
  const { edits, warnings: flagWarnings } = await resolveFlagSteps(change.edits ?? [], state, force);
  const { base, inherited, keys, scope } = state;
  const prepared = await prepareChanges(change.changes, scope, keys, budget);
  if (comesFromSource(change) && (change.edits ?? []).length > 0)
    throw new InvalidInputError('edits', 'cannot be combined with a file');
  const source = comesFromSource(change) ? await identifySource(change, prepared, state) : undefined;
  const before = byId(await state.lookUp.intact(base.documents));
  const supply = source && supplyOf(source, state.supplies);
  const written = await keepSuppliedCopies(prepared, supply, change, state, budget);
  const supplied = byId(await state.lookUp.intact(supply?.documents ?? []));
  for (const each of force ? [] : written) {
    if (each.entry === undefined || each.given.content === before.get(each.id)?.content) continue;
    await checkWritten(
      each.given,
      [before.get(each.id), ...new Set([...before.values(), ...supplied.values()])],
      state,
      change,
    );
    // A writer who names the release has seen what the document holds.
    if ((source ?? change.expectedRelease) === undefined)
      await checkKeepsFiles(each.stored, before.get(each.id), state);
  }
  const edited = edits.length === 0 ? undefined : await resolveEdits({ ...change, edits }, base, state, budget);
  const resolved = revert === undefined ? edited?.changes : await resolveRevert(revert, state);
  const given = resolved ? await prepareChanges(resolved, scope, keys, budget, edited?.parsed) : written;
  const wanted = await keepSecrets(given, base, inherited, state);
  if (state.isBlind === true) checkWritesNoWholeSecret(wanted, written, before);
  if (source && state.isBlind === true) await checkFileReplacesNoSecret(wanted, before, state);
  const merged = source && (await mergeFile(source, supply, wanted, change, state));
  const changes = merged?.changes ?? (edited ? await withoutIdleEdits(wanted, written, before, state) : wanted);
  const documents = [...laidOver(before, changes).values()];
  const warnings = [
    ...wanted.flatMap((each) => (each.entry === undefined ? [] : each.warnings)),
    ...(edited?.warnings ?? []),
    ...flagWarnings,
  ];
  const own = laidOver(supplied, wanted);
  const around = {
    before,
    after: documents,
    inherited,
    authored: new Map([...(await readOverlays(source, state)), ...own]),
    edited: edited && { ...state, isEmergency: change.emergency !== undefined },
    reader: new KeyReader(state.isBlind === true ? { ...state, keys: undefined } : state),
  };
  if (source?.isFolder === true && !force)
    await checkOrderIsStated([...own.values()], new Set(merged!.news.map(({ id }) => id)), state);
  if (!force) {
    const isNewKey = (i: number): boolean =>
      edited!.replaced[i]!.length === 0 && !state.declared.byName.has(edits[i]!.name);
    await checkEditsAreMeant(edits, isNewKey, around);
    // One team's declaration must not block another team's release of the defaults.
    const declared = scope.application === undefined ? DeclaredKeys.NONE : state.declared;
    await checkKeysAreMeant(
      changes.flatMap((each) => (each.entry === undefined ? [] : each.stored)),
      around,
      declared,
      budget,
    );
  }
  warnings.push(...(await checkDocuments(changes, around, state.declared, force)));
  const narrowing = (await onlyNarrowsFlags(changes, before, state)) && ({ narrowsFlags: true } as const);
  const bound = { ...(await withSchemas(applyChanges(base, changes), change.schemas ?? {}, budget)), ...narrowing };
  const draft = merged ? withSupplyOf(source, merged, bound, change, supply) : { ...bound, revertOf: revert };
  return {
    draft: { ...draft, findings: merged ? await findingsOf(source, merged, supply, warnings, state) : { warnings } },
    documents,
    replaced: edited?.replaced ?? [],
  };
}

/** Checks the effect of each written document, and returns warnings. @throws InvalidInputError */
async function checkDocuments(
  changes: readonly PreparedChange[],
  around: Surroundings,
  declared: DeclaredKeys,
  force: boolean,
): Promise<string[]> {
  const warnings: string[] = [];
  const pace = new Pace();
  for (const each of changes) {
    if (each.entry === undefined) continue;
    await pace.before(workOf(each.stored.format, each.stored.content));
    if (!force) warnings.push(...(await checkEffect(each.stored, around)));
    warnings.push(...(await findUnreadKeys(each.stored, around, declared)));
    const copies = await findSecretCopies(each.stored, around);
    // The next file of a pipeline may replace the copy, so only an edit is refused.
    if (around.edited && !force && copies.length > 0)
      throw new InvalidInputError(
        each.id,
        `would not replace the secret everywhere: ${copies.join('; ')}; set or unset it there first, or pass --force`,
      );
    warnings.push(...copies.map((copy) => `${copy}, so change that secret there too`));
  }
  return warnings;
}

async function findingsOf(
  { id }: Source,
  { changes, confirmed, kept, news }: MergedFile,
  last: Supply | undefined,
  warnings: readonly string[],
  state: State,
): Promise<Draft['findings']> {
  const isRepetition = last !== undefined && changes.length + news.length === 0;
  const failedRelease = isRepetition ? await findFailedRelease(id, last, kept, state) : undefined;
  const notes =
    failedRelease === undefined
      ? []
      : [
          `nothing has changed since release ${failedRelease}, which failed and was taken back; correct it, or try again with --reapply`,
        ];
  return { warnings: [...warnings, ...notes], kept, confirmed, failedRelease, news: news.map((each) => each.id) };
}

/** A source that was first published after this one is meant to override it, so a key that it hides may still change. */
async function readOverlays(source: Source | undefined, state: State): Promise<Map<string, EncryptableDocument>> {
  const all = Object.entries(state.supplies.byId);
  const place = all.findIndex(([id]) => id === (source?.renames ?? source?.id));
  const later = place < 0 ? [] : all.slice(place + 1);
  return byId(await state.lookUp.intact(later.flatMap(([, { documents }]) => documents)));
}

/** An edit that repeats the present value may still rewrite its text, which is no reason for a release. */
async function withoutIdleEdits(
  changes: readonly PreparedChange[],
  written: readonly PreparedChange[],
  before: ReadonlyMap<string, EncryptableDocument>,
  state: State,
): Promise<PreparedChange[]> {
  const result: PreparedChange[] = [];
  for (const change of changes) {
    const old = before.get(change.id);
    const isEdit = change.entry !== undefined && old !== undefined && written.every(({ id }) => id !== change.id);
    // A secret that is set again gets the present encryption key, so ciphertexts are compared as they are.
    const isIdle =
      isEdit &&
      old.content !== change.stored.content &&
      !old.encrypted &&
      !change.stored.encrypted &&
      isDeepStrictEqual(await valuesOf(old, state.scope), await valuesOf(change.stored, state.scope));
    if (!isIdle) result.push(change);
  }
  return result;
}

function laidOver(
  documents: ReadonlyMap<string, EncryptableDocument>,
  changes: readonly PreparedChange[],
): Map<string, EncryptableDocument> {
  const result = new Map(documents);
  for (const change of changes)
    if (change.entry === undefined) result.delete(change.id);
    else result.set(change.id, change.stored);
  return result;
}

/** `earlier` begins with the stored form of the document, and has all that a renamed file may have been. @throws InvalidInputError */
async function checkWritten(
  given: EncryptableDocument,
  earlier: readonly (EncryptableDocument | undefined)[],
  { keys, scope }: State,
  { isVerbatim = false }: Change,
): Promise<void> {
  const [present] = earlier;
  const isEmpty = ({ content, format }: EncryptableDocument): boolean =>
    isBlank(format, content) || content.trim() === '{}';
  if (present !== undefined && isBlank(given.format, given.content) && !isEmpty(present))
    throw new InvalidInputError(
      documentId(given),
      'is empty, which would remove all its values; if that is intended, write {}',
    );
  const readKnown = async (): Promise<EncryptableDocument[]> => {
    const yaml = earlier.filter((each) => each?.format === 'yaml') as EncryptableDocument[];
    const opened = yaml.map(async (each) =>
      each.encrypted ? ((await rewriteSecrets('decrypt', each, scope, keys).catch(unlessUnreadable)) ?? []) : each,
    );
    return (await Promise.all(opened)).flat();
  };
  // The ciphertext of a whole document is not in the document's format.
  if (!isVerbatim && !isEncrypted(given.content.trim())) await checkSpelling(given, readKnown, scope);
}

/** Adds what must be remembered of the source. */
function withSupplyOf(
  { id: file, path, renames }: Source,
  { asOf, news, undone }: MergedFile,
  draft: Draft,
  change: Change,
  last: Supply | undefined,
): Draft {
  const ids = new Set(news.map(({ id }) => id));
  const written = news.filter((each) => each.entry !== undefined);
  const bound = Object.keys(change.schemas ?? {}).map((name) => [name, draft.schemas[name]?.hash] as const);
  const supply: Supply = {
    documents: [
      ...(last?.documents ?? []).filter((each) => !ids.has(documentId(each))),
      ...written.map(({ entry }) => entry),
    ],
    schemas: { ...last?.schemas, ...Object.fromEntries(bound) },
    unknown: last?.unknown?.filter(({ document }) => !ids.has(document)),
    replaces: last?.replaces,
    formerIds: last?.formerIds,
    asOf,
    undone,
    path,
    isNamed: last === undefined ? true : last.isNamed,
  };
  const contents = new Map(
    [...draft.contents, ...written.map(({ content }) => content)].map((each) => [each.ref.hash, each]),
  );
  return { ...draft, contents: [...contents.values()], supply: { file, renames, ...supply } };
}

// A secret is often replaced because it has leaked, so a copy of the old one must not stay in force above the new one.

/** Describes each profile and application that overrides a replaced secret with its old value. Any other value is a secret of its own. */
async function findSecretCopies(
  document: EncryptableDocument,
  { after, before, reader: { context } }: Surroundings,
): Promise<string[]> {
  const { lookUp, scope } = context;
  const stronger = after.filter((each) => overridesDocument(each, document));
  if (!hasEncryptedValues(document.content) || (scope.application !== undefined && stronger.length === 0)) return [];
  const [old, fresh] = [await reveal(before.get(documentId(document)), context), await reveal(document, context)];
  // A key may be a list, with secrets among other values.
  const replaced = [...old.keys].flatMap(([name, { value }]) => {
    const now = new Map(leavesOf(fresh.keys.get(name)?.value ?? null));
    const isReplaced = (at: string, leaf: ConfigValue): boolean =>
      fresh.keys.has(name) && (document.encrypted || isSecret(now.get(at))) && !isSameValue(leaf, now.get(at));
    return [...leavesOf(value)].flatMap(([at, leaf]) => (isReplaced(at, leaf) ? [{ name, leaf }] : []));
  });
  if (replaced.length === 0) return [];
  const copiesIn = async (documents: readonly EncryptableDocument[], within: Scope): Promise<string[]> => {
    const copies: string[] = [];
    for (const each of documents) {
      const { keys } = await reveal(each, { ...context, scope: within });
      for (const { leaf, name } of replaced)
        if (keys.has(name) && [...leavesOf(keys.get(name)!.value)].some(([, own]) => isSameValue(leaf, own)))
          copies.push(`${describeScope(within)} keeps the old ${name} in its document ${documentId(each)}`);
    }
    return copies;
  };
  if (scope.application !== undefined) return copiesIn(stronger, scope);
  const ofApplications = await lookUp.warnOfEach(copiesIn);
  return [...(await copiesIn(stronger, scope)), ...ofApplications];
}

/** Notes the changed keys that nobody reads. They are released, because configuration often precedes its code. */
async function findUnreadKeys(
  document: EncryptableDocument,
  { before, reader }: Surroundings,
  declared: DeclaredKeys,
): Promise<string[]> {
  if (!declared.isComplete || document.format === 'text' || isSharedDocument(document)) return [];
  const changed = await reader.changedKeys(before.get(documentId(document)), document);
  const unread = changed.map(({ name }) => name).filter((name) => declared.isUnread(name));
  return unread.length === 0 ? [] : [unreadInWords(unread)];
}

/**
 * Whether a document says nothing at all, as the output of a failed generator does: it has only comments, YAML's markers, or `null`.
 * `{}` is how to ask for no values.
 */
export function isBlank(format: SourceFormat, content: string): boolean {
  const blankLine = format === 'text' ? /^$/u : /^(?:---|\.\.\.|null|~)?\s*(?:#.*)?$/u;
  // Lazily, because a document may have megabytes.
  for (const [line] of content.matchAll(/\S[^\r\n]*/gu)) if (!blankLine.test(line.trim())) return false;
  return true;
}
