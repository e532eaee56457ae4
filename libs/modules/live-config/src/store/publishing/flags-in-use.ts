/** Code that asks for a removed flag silently gets its own default, so a release must not remove a flag that is in use. */
import { isDeepStrictEqual } from 'node:util';
import { type Draft, inlineOf } from '../../plan/draft.js';
import { isInUse } from '../../records/flag-use.js';
import type { ReleaseRecord } from '../../records/record.js';
import { inMergeOrder } from '../../values/effective.js';
import { InvalidInputError } from '../../values/errors.js';
import { flagsIn } from '../../values/flags/changes.js';
import { valueAt } from '../../values/look-up.js';
import { describeScope, documentId, type Scope } from '../../values/names.js';
import { isSharedDocument } from '../../values/references/marks.js';
import { mergeLayers } from '../../values/removals.js';
import { isTree } from '../../values/tree.js';
import { unlessDenied } from '../../znodes/client-port.js';
import type { ReadContext } from '../planning/stored-scope.js';
import { type Outline, readLiveOutlines, readOutline } from '../references/outline.js';
import type { Subscribers } from '../subscribers/subscribers.js';

const NAMES_MAX = 5;

/** @throws InvalidInputError */
export async function checkKeepsFlagsInUse(
  record: ReleaseRecord,
  draft: Draft,
  context: ReadContext & { readonly subscribers: Subscribers },
): Promise<void> {
  const { scope, signal, subscribers, reader } = context;
  const users = await readFlagUsers(scope, subscribers, signal);
  if (users.length === 0) return;
  const before = await readOutline((await reader.intactRecord(scope, record.parent, signal))?.documents ?? [], context);
  const after = await readOutline(draft.documents, { ...context, inline: inlineOf(draft) });
  const sectionsOf = (outline: Outline): unknown[] =>
    outline.map((each) => [documentId(each), valueAt(each.value, 'flags')]);
  if (isDeepStrictEqual(sectionsOf(before), sectionsOf(after))) return;
  for (const { application, names } of users) {
    const user = { namespace: scope.namespace, application };
    const isOwn = scope.application !== undefined;
    const otherScope: Scope = isOwn ? { namespace: scope.namespace } : user;
    const other = (await readLiveOutlines({ ...context, scope: otherScope }).catch(unlessDenied))?.outlines[0] ?? [];
    const levelsOf = (changed: Outline): Outline[] => (isOwn ? [other, changed] : [changed, other]);
    const inUse = await subscribers.profilesInUse(user, signal);
    const loss = findLostFlags({ user, names, inUse }, levelsOf(before), levelsOf(after));
    if (loss !== undefined) throw loss;
  }
}

/** Returns the applications that get a scope's values and have flags in use, with the names of those. */
export async function readFlagUsers(
  scope: Scope,
  subscribers: Subscribers,
  signal: AbortSignal | undefined,
): Promise<{ application: string; names: string[] }[]> {
  const { nowMs, records } = await subscribers.flagUse(scope, signal);
  return [...records]
    .map(([application, { flags }]) => ({
      application,
      names: flags.filter((use) => isInUse(use, nowMs)).map(({ name }) => name),
    }))
    .filter(({ names }) => names.length > 0);
}

/** An application, the flags that it uses, and the profiles of its present replicas. */
interface FlagUser {
  readonly user: Scope;
  readonly names: readonly string[];
  readonly inUse: readonly (readonly string[])[];
}

/** Returns the refusal of a change that takes a flag from its user. Both versions have the defaults first, and then the application. */
export function findLostFlags(
  { inUse, names, user }: FlagUser,
  before: readonly Outline[],
  after: readonly Outline[],
): InvalidInputError | undefined {
  // A job that runs now and then is not present, so its profiles are not known.
  const known = [[], ...before.flat().flatMap(({ profile }) => (profile === undefined ? [] : [[profile]]))];
  for (const profiles of new Map((inUse.length > 0 ? inUse : known).map((each) => [each.join(), each])).values()) {
    const had = flagsSeenBy(profiles, before);
    const has = flagsSeenBy(profiles, after);
    const lost = names.filter((name) => had.has(name) && !has.has(name)).sort();
    if (lost.length > 0)
      return new InvalidInputError(
        lost
          .slice(0, NAMES_MAX)
          .map((name) => `flags.${name}`)
          .join(', '),
        `would be removed, although ${describeScope(user)} has evaluated it within the last day; remove it from the code first, or pass --force`,
      );
  }
  return undefined;
}

function flagsSeenBy(profiles: readonly string[], levels: readonly Outline[]): ReadonlyMap<string, unknown> {
  const documents = levels.flatMap((level) => inMergeOrder(level, profiles)).filter((each) => !isSharedDocument(each));
  return flagsIn(mergeLayers(documents.map(({ value }) => value).filter(isTree)));
}
