/** Refuses a release after which a reference would have no value, in its own scope or in one that it is merged with. */
import { readAhead } from '@corral/timing';
import { runsMarks } from '../../plan/copied-variables.js';
import { type Draft, inlineOf } from '../../plan/draft.js';
import type { Ack } from '../../records/ack.js';
import { servesReferences } from '../../records/current-release.js';
import { listed } from '../../rollout/rollout-evidence.js';
import { nextTurn } from '../../values/background/pace.js';
import { findUnresolved } from '../../values/effective.js';
import { InvalidInputError } from '../../values/errors.js';
import { flatKeysOf } from '../../values/keys/key-names.js';
import { valueAt } from '../../values/look-up.js';
import { describeScope, documentId, type Scope } from '../../values/names.js';
import { isSharedDocument, SHARED_DOCUMENT } from '../../values/references/marks.js';
import { REMOVE_MARK } from '../../values/removals.js';
import { isTree } from '../../values/tree.js';
import { knownProfileSets } from '../../values/validation/validate.js';
import { skipUnreadable } from '../planning/application-warnings.js';
import type { ReadContext } from '../planning/stored-scope.js';
import type { Verdict } from '../publishing/commit.js';
import type { Precondition } from '../publishing/precondition.js';
import type { Subscribers } from '../subscribers/subscribers.js';
import {
  hasSecrets,
  type Outline,
  readLiveOutlines,
  readOutline,
  type Reference,
  referencesIn,
  usesReferences,
} from './outline.js';
import { checkCopiesKeepValues, findFormerCopies } from './overridden-variables.js';

const ISSUES_MAX = 10;

export interface ReferenceContext extends ReadContext {
  readonly subscribers: Subscribers;
  /** If true, neither subscribers that are too old nor overridden variables hold the release up. */
  readonly force?: boolean | undefined;
  /** The ids of the documents that come from `.env` files. */
  readonly withVariables?: readonly string[] | undefined;
}

/** The check of the defaults relies on every application, and `ReleaseCheck` has those preconditions already. @throws InvalidInputError */
export async function checkReferences(draft: Draft, context: ReferenceContext): Promise<Verdict> {
  const after = await readOutline(draft.documents, { ...context, inline: inlineOf(draft) });
  const preconditions =
    context.scope.application === undefined
      ? await checkDefaults(after, context).then(() => [])
      : await checkApplication(after, context);
  if (usesReferences(after)) return { preconditions, usesReferences: true };
  const mayHideMarks = context.keys === undefined && after.some(hasSecrets);
  return { preconditions, usesReferences: mayHideMarks ? undefined : false };
}

/** Returns the znodes that must not change until the release is made. */
async function checkApplication(after: Outline, context: ReferenceContext): Promise<Precondition[]> {
  const { reader, scope } = context;
  const defaultsScope = { namespace: scope.namespace };
  const ofDefaults = { ...context, scope: defaultsScope };
  // Defaults that are damaged, or that a direct writer may not read, count as empty.
  const defaults = await readLiveOutlines(ofDefaults).catch((error: unknown) => ({
    outlines: [skipUnreadable(error)],
    version: undefined,
  }));
  if (![after, ...defaults.outlines].some(usesReferences)) return [];
  const acks = await readAcks(scope, context);
  const copies = await readFormerCopies(after, context);
  for (const inherited of defaults.outlines) {
    checkResolves(scope, [inherited, after], acks);
    checkCopiesKeepValues(copies, scope, [inherited, after], profilesOf(acks));
  }
  if (usesReferences(after)) {
    await checkSubscribersResolve(acks, context);
    await checkMirrorResolves(after, context);
  }
  return defaults.version === undefined
    ? []
    : [{ path: reader.paths(defaultsScope).current, version: defaults.version }];
}

async function checkDefaults(after: Outline, context: ReferenceContext): Promise<void> {
  const { reader, scope, signal } = context;
  const [before = []] = await readOwnOutlines(context);
  // Most releases only change values, which breaks no reference, so they need not read every application.
  if (!usesReferences(after) && keepsAllTargets(before, after)) return;
  const all = await reader.applications(scope.namespace, signal);
  const applications = usesReferences(after) ? all : await readReferringApplications(all, context);
  if (!usesReferences(after) && applications.length === 0) return;
  const fleet = await context.subscribers.fleet(scope, signal).catch(skipUnreadable);
  const acksOf = new Map(fleet);
  checkResolves(scope, [after], []);
  const copies = await readFormerCopies(after, context);
  checkCopiesKeepValues(copies, scope, [after], []);
  if (usesReferences(after)) await checkSubscribersResolve([...acksOf.values()].flat(), context);
  const scopes = applications.map((application) => ({ ...scope, application }));
  for await (const [own, outlines] of readAhead(scopes, (each) => readOwnOutlines({ ...context, scope: each }))) {
    // The checks of a batch wait for nothing, and a platform has other requests to serve.
    await nextTurn();
    const acks = acksOf.get(own.application) ?? [];
    for (const outline of outlines) {
      checkResolves(own, [after, outline], acks);
      checkCopiesKeepValues(copies, own, [after, outline], profilesOf(acks));
    }
  }
}

/** The current release of an application says whether it has references, which saves decrypting and parsing all others. */
async function readReferringApplications(
  applications: readonly string[],
  { reader, scope, signal }: ReadContext,
): Promise<string[]> {
  const found = applications.map((application) =>
    reader
      .current({ ...scope, application }, signal)
      .then(({ current }) => (servesReferences(current) ? [application] : []), skipUnreadable),
  );
  return (await Promise.all(found)).flat();
}

const profilesOf = (acks: readonly Pick<Ack, 'profiles'>[]): (readonly string[])[] =>
  acks.map(({ profiles }) => profiles);

async function readFormerCopies(after: Outline, context: ReferenceContext): Promise<Reference[]> {
  const { force = false, withVariables = [] } = context;
  if (force || withVariables.length === 0) return [];
  const [before = []] = await readOwnOutlines(context);
  return findFormerCopies(before, after, withVariables);
}

/** A scope that is damaged, or that the writer cannot read, must not block the release. */
const readOwnOutlines = (context: ReadContext): Promise<Outline[]> =>
  readLiveOutlines(context).then(({ outlines }) => outlines, skipUnreadable);

const readAcks = (scope: Scope, { signal, subscribers }: ReferenceContext): Promise<Ack[]> =>
  subscribers.acks(scope, signal).then((acks) => [...acks.values()], skipUnreadable);

/** Whether every key that could be a target before still is one, in the same document, and no document hides more than it did. */
function keepsAllTargets(before: Outline, after: Outline): boolean {
  const olds = new Map(before.map((document) => [documentId(document), document.value]));
  if (before.length !== after.length) return false;
  return after.every((document) => {
    const old = olds.get(documentId(document));
    if (old === document.value) return true;
    if (!isTree(old) || !isTree(document.value)) return typeof old === 'string' && typeof document.value === 'string';
    const was = flatKeysOf(old);
    const is = flatKeysOf(document.value);
    const isSingleOrSame = ([name, value]: [string, unknown]): boolean =>
      (typeof value !== 'object' && value !== REMOVE_MARK) || JSON.stringify(value) === JSON.stringify(was.get(name));
    return (
      [...was].every(([name, value]) => is.has(name) && typeof value === typeof is.get(name)) &&
      [...is].every(isSingleOrSame)
    );
  });
}

/** Checks what the subscribers of a scope would see. Its own outline is the last of `levels`. @throws InvalidInputError */
export function checkResolves(
  scope: Scope,
  levels: readonly Outline[],
  subscribers: readonly Pick<Ack, 'profiles'>[],
): void {
  if (!levels.some(usesReferences)) return;
  checkSharedValues(scope, levels.at(-1)!);
  const inUse = profilesOf(subscribers);
  // A profile that only overrides some shared values says nothing about whether subscribers may name none.
  const inherited = levels.flat().filter((document) => !isSharedDocument(document));
  const sets = [...knownProfileSets(inherited, inUse), ...knownProfileSets(levels.flat(), inUse)];
  const issues = new Map<string, string>();
  for (const profiles of new Map(sets.map((set) => [set.join(), set])).values())
    for (const { message } of findUnresolved(levels, profiles))
      if (!issues.has(message))
        issues.set(message, profiles.length === 0 ? message : `with the profiles ${profiles.join()}, ${message}`);
  if (issues.size > 0)
    throw new InvalidInputError(
      'release',
      `was refused: in ${describeScope(scope)}, ${[...issues.values()].slice(0, ISSUES_MAX).join('; ')}`,
    );
}

/** A name has one meaning in the defaults, so that an edit cannot hand a shared value to every application by accident. */
function checkSharedValues(scope: Scope, outline: Outline): void {
  const shared = outline.filter(isSharedDocument);
  if (shared.length === 0) return;
  if (scope.application !== undefined)
    throw new InvalidInputError(SHARED_DOCUMENT, `belongs to a namespace; set shared values in ${scope.namespace}`);
  const names = new Set(
    shared.flatMap(({ value }) => [...flatKeysOf(value)].flatMap(([name, each]) => (isTree(each) ? [] : name))),
  );
  const inherited = outline.filter((document) => !isSharedDocument(document));
  const twice = inherited.flatMap(({ value }) => [...flatKeysOf(value).keys()]).find((name) => names.has(name));
  if (twice !== undefined)
    throw new InvalidInputError(
      twice,
      'would be both a shared value and a default, which every application inherits; give the shared value another name, or change it with --shared',
    );
}

/** The mirror for Spring Cloud Zookeeper reads one scope at a time, so it would delete a property that refers to the defaults. */
async function checkMirrorResolves(after: Outline, context: ReferenceContext): Promise<void> {
  const { force = false, reader, scope, signal } = context;
  const keysLeadingOut = (outline: Outline): string[] =>
    referencesIn(outline)
      .filter(
        ({ target }) => target.isShared || outline.every(({ value }) => valueAt(value, target.name) === undefined),
      )
      .map(({ key }) => key.name);
  const keys = keysLeadingOut(after);
  if (force || keys.length === 0 || !(await reader.secrets.hasMirror(scope.namespace, signal))) return;
  const known = (await readOwnOutlines(context)).flatMap(keysLeadingOut);
  const lost = keys.find((name) => !known.includes(name));
  if (lost !== undefined)
    throw new InvalidInputError(
      lost,
      'refers to a value outside its application, so the mirror for Spring Cloud Zookeeper would leave it out; give the value itself, or pass --force if no program reads it from the mirror',
    );
}

/** A library or a platform of 0.7.0 refuses a scope with references, so its subscribers would get no further release. */
async function checkSubscribersResolve(acks: readonly Ack[], context: ReferenceContext): Promise<void> {
  const old = acks.filter(runsMarks);
  if (old.length === 0 || context.force === true) return;
  const [before = []] = await readOwnOutlines(context);
  if (usesReferences(before)) return;
  throw new InvalidInputError(
    'release',
    `was refused: it has references or shared values, and the subscribers ${listed(old.map(({ instanceId }) => instanceId))} are too old to resolve those, or their platforms are; upgrade all hosts and direct subscribers first, or pass --force`,
  );
}
