/** Refuses the values that would not reach a program as their author means them. Only new values count, so stored ones never block a change. */
import { isDeepStrictEqual } from 'node:util';
import { parseInBackground } from '../records/content-cache.js';
import { Pace } from '../values/background/pace.js';
import { budgetOf } from '../values/background/run-in-background.js';
import { overridesDocument, overrideWarning, seesProfile } from '../values/effective.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { InvalidInputError } from '../values/errors.js';
import { hasEmptyShare } from '../values/flags/definition.js';
import { namesQuantity } from '../values/keys/key-names.js';
import { wordsOf } from '../values/keys/near-misses.js';
import type { KeyEdit } from '../values/keys/types.js';
import { documentId, isMisspeltProfile, type Scope } from '../values/names.js';
import { REMOVE_MARK } from '../values/removals.js';
import { type ConfigValue, isTree, leavesOf } from '../values/tree.js';
import { isDocumentMask } from './draft.js';
import type { State } from './inputs.js';
import type { KeyReader } from './key-reader.js';
import { valuesOf } from './restore-keys.js';
import { nameOfSource } from './sources.js';
import { sourcesInForce } from './supplies.js';

const WARNINGS_MAX = 10;
const SWITCH = /^(?:true|false|yes|no|on|off)$/iu;
/** Each check needs parsed documents, so it runs only for a text in which its pattern is found. */
const MAY_RESPELL = /\d\.\d*0\b|\d[eE][-+]?\d|\b0[xo]|[\s[,]\+?\.\d|[\s[,]\+\d|\d\.(?!\w)/u;
const MAY_HAVE_FLAGS = /\bflags\b/u;
/** YAML 1.1 reads these words as booleans. */
const OLD_BOOLEAN = /^(?:yes|no|on|off)$/iu;
/** YAML 1.1 reads these as false. `OFF` and `NO` are left out, because they are usually a log level and a country. */
const OLD_FALSE = /\b(?:[Oo]ff|[Nn]o)\b/u;
/** Spring reads these keys as words, of which `off` is one. */
const NAMES_WORD = /\bbanner-mode$|^\/logging[./]level\b/u;
const NAMES_VARIANT = /^\/(?:flags|\$evaluators)\b.*\/(?:defaultVariant$|targeting\/|\d)/u;
const NAMES_FLAG_VALUE = /^\/flags[./][^/.]+(?:[./]variants[./][^/.]+)?$/u;
/** Nothing but a number is written with such an exponent, and `1.0` is the same version as `1`. */
const NOTHING_LOST = /^-?(?:\d\.\d+e[-+]\d+|\d+\.0*)$/iu;
/** Below 1, as in `0.50` and `1e-3`, a number is a fraction, unless its key says otherwise. */
const FRACTION = /^-?(?:0?\.\d+|\d+(?:\.\d*)?e-\d+)$/iu;
const NAMES_VERSION = /(?:version|release|tag)s?(?:\/\d+)?$/iu;
const MAY_BE_MISREAD = [MAY_RESPELL, MAY_HAVE_FLAGS, OLD_FALSE];
const MAY_BE_DOUBTFUL = /null|~|:\s*$|fractional|"(?:true|false)"|'(?:true|false)'|\b(?:yes|no|on|off)\b/imu;

export interface Surroundings {
  readonly before: ReadonlyMap<string, EncryptableDocument>;
  readonly after: readonly EncryptableDocument[];
  readonly inherited: readonly EncryptableDocument[];
  /** The documents as the author has written them. An author who writes a value and its override means both. */
  readonly authored: ReadonlyMap<string, EncryptableDocument>;
  /** The profiles of each running replica, if the change consists of edits, whose types have been checked. */
  readonly edited: (Pick<State, 'profilesInUse'> & { readonly isEmergency: boolean }) | undefined;
  readonly reader: KeyReader;
}

/** Checks one written document, and returns warnings. @throws InvalidInputError */
export async function checkEffect(document: EncryptableDocument, around: Surroundings): Promise<string[]> {
  const { after, authored, before, edited, inherited, reader } = around;
  const { isEmergency = false, profilesInUse = [] } = edited ?? {};
  const id = documentId(document);
  const stronger = after.filter((each) => each.format !== 'text' && overridesDocument(each, document));
  const isTyped = document.format === 'json' || document.format === 'yaml';
  const isDoubtful = isTyped && (document.encrypted || MAY_BE_DOUBTFUL.test(document.content));
  if (document.format === 'text' || (stronger.length === 0 && !isDoubtful)) return [];
  const changed = await reader.changedKeys(before.get(id), document);
  const warnings: string[] = [];
  for (const other of stronger) {
    const [hiding, own] = [await reader.keysOf(other), await reader.keysOf(authored.get(documentId(other)))];
    // An override is how a profile keeps its own value, but an emergency is meant for every replica.
    const missed = profilesInUse.filter(
      (each) => other.profile !== undefined && seesProfile(each, other.profile),
    ).length;
    const missesReplicas = missed > 0 && (isEmergency || missed === profilesInUse.length);
    for (const { name, old, value } of changed) {
      if (!hiding.has(name) || own.has(name) || isDeepStrictEqual(hiding.get(name), value)) continue;
      if (other.profile === document.profile || missesReplicas)
        throw new InvalidInputError(
          id,
          `would have no effect${missesReplicas ? ` on ${missed} running replicas` : ''}: ${overrideWarning(other, name)}, or unset it there`,
        );
      // A new value beneath a profile is how that profile gets its default.
      if (edited || old !== undefined) warnings.push(overrideWarning(other, name));
    }
  }
  for (const { name, old, value } of isDoubtful ? changed : []) {
    const isSwitch = !edited && typeof value === 'string' && SWITCH.test(value);
    const replaced =
      isSwitch && old === undefined && OLD_BOOLEAN.test(value) ? await inheritedValue(name, document, around) : old;
    if (isSwitch && typeof replaced === 'boolean')
      throw new InvalidInputError(name, 'is a boolean, and would become a string; write true or false without quotes');
    if (name.startsWith('flags.') && hasEmptyShare(name.endsWith('.fractional') ? { fractional: value } : value))
      throw new InvalidInputError(name, 'needs a weight above 0; to select nobody, write [[on, 0], [off, 100]]');
    if (value !== null) continue;
    for (const under of documentsUnder(document, around)) {
      const names = [...(await reader.keysOf(under, !inherited.includes(under))).keys()];
      const isFlag = /^flags\.[^.]+$/u.test(name) && names.includes(`${name}.state`);
      if (!isFlag && names.some((each) => each.startsWith(`${name}.`)))
        throw new InvalidInputError(
          name,
          `is null, which would keep the inherited values below it; to remove them, write '${REMOVE_MARK}'`,
        );
    }
  }
  return warnings.slice(0, WARNINGS_MAX);
}

/** Returns the documents whose values this one may replace, with those of the namespace first. */
const documentsUnder = (document: EncryptableDocument, { after, inherited }: Surroundings): EncryptableDocument[] =>
  [...inherited, ...after.filter((each) => overridesDocument(document, each))].filter(
    ({ profile }) => (profile ?? document.profile) === (document.profile ?? profile),
  );

async function inheritedValue(
  name: string,
  document: EncryptableDocument,
  around: Surroundings,
): Promise<ConfigValue | undefined> {
  for (const under of documentsUnder(document, around).toReversed()) {
    const keys = await around.reader.keysOf(under, !around.inherited.includes(under));
    if (keys.has(name)) return keys.get(name);
  }
  return undefined;
}

/** An edit creates its profile and its key, so a misspelling of either would succeed and reach nobody. @throws InvalidInputError */
export async function checkEditsAreMeant(
  edits: readonly KeyEdit[],
  isNewKey: (index: number) => boolean,
  { before, edited, inherited, reader }: Surroundings,
): Promise<void> {
  const documents = [...before.values(), ...inherited];
  const profiles = new Set([
    ...documents.flatMap((each) => each.profile ?? []),
    ...(edited?.profilesInUse.flat() ?? []),
  ]);
  for (const profile of new Set(edits.flatMap((edit) => (edit.unset === true ? [] : (edit.profile ?? []))))) {
    const slip = !profiles.has(profile) && [...profiles].find((each) => isMisspeltProfile(profile, each));
    if (slip)
      throw new InvalidInputError(
        `profile ${profile}`,
        `is new, and looks like a misspelling of ${slip}; correct the name, or create it with --force`,
      );
  }
  const newNames = edits.filter((_edit, index) => isNewKey(index)).map(({ name }) => name);
  // An author who also removes keys may be changing their spelling.
  if (newNames.length === 0 || edits.some(({ unset }) => unset === true)) return;
  const names = new Set<string>();
  const bySpelling = new Map<string, string>();
  const pace = new Pace();
  for (const each of documents.filter(({ format }) => format !== 'text')) {
    await pace.forEach((await reader.keysOf(each, !inherited.includes(each))).keys(), (known) => {
      names.add(known);
      bySpelling.set(spellingOf(known), known);
    });
  }
  for (const name of newNames) {
    const meant = names.has(name) ? undefined : bySpelling.get(spellingOf(name));
    if (meant !== undefined)
      throw new InvalidInputError(name, `is a second spelling of a key; write ${meant}, or pass --force for a new key`);
  }
}

/** A variable such as LOG_LEVEL has other readers than the live value logLevel, so it keeps its spelling. */
const spellingOf = (name: string): string => (/[a-z]/u.test(name) ? name.split('.').map(wordsOf).join('.') : name);

/** A writer who replaces a document, and keeps no section of a file in it, does not know of that file. @throws InvalidInputError */
export async function checkKeepsFiles(
  document: EncryptableDocument,
  present: EncryptableDocument | undefined,
  state: State,
): Promise<void> {
  if (present === undefined || isDocumentMask(document)) return;
  const sectionsOf = async (one: EncryptableDocument | undefined): Promise<string[]> => {
    const value = one?.encrypted === false ? await valuesOf(one, state.scope) : undefined;
    return isTree(value) ? Object.keys(value).map((key) => key.split('.')[0]!) : [];
  };
  const staying = new Set(await sectionsOf(document));
  const lost = new Set((await sectionsOf(present)).filter((name) => !staying.has(name)));
  if (staying.size === 0 || lost.size === 0) return;
  for (const [file, { documents }] of sourcesInForce(await state.readSupplies())) {
    const entry = documents.find((each) => documentId(each) === documentId(document));
    const own = await sectionsOf(entry && (await state.lookUp.intact([entry]))[0]);
    if (own.some((name) => lost.has(name)) && !own.some((name) => staying.has(name)))
      throw new InvalidInputError(
        documentId(document),
        `would lose every key of ${nameOfSource(file)}; to add your keys to those, give them a name with file, or to replace them, pass expectedRelease`,
      );
  }
}

/**
 * A program gets `1.10` as `1.1`, which is another version, and a live value or an answer of the API has `off` as a string, which counts
 * as true. What an earlier document has had may stay. @throws InvalidInputError
 */
export async function checkSpelling(
  document: EncryptableDocument,
  readKnown: () => Promise<EncryptableDocument[]>,
  scope: Scope,
): Promise<void> {
  if (document.format !== 'yaml' || !MAY_BE_MISREAD.some((each) => each.test(document.content))) return;
  const texts = await textsOf(document, scope);
  const misread = [...leavesOf(await valuesOf(document, scope))].filter(([pointer, value]) =>
    typeof value === 'number'
      ? losesSpelling(pointer, value, texts.get(pointer) as string)
      : typeof value === 'string' && texts.get(pointer) !== value && mayMeanBoolean(pointer, value),
  );
  if (misread.length === 0) return;
  const before = await Promise.all((await readKnown()).map((each) => textsOf(each, scope)));
  for (const [pointer, value] of misread) {
    const earlier = before.flatMap((each) => each.get(pointer) ?? []);
    // In place of another word, as in `mode: auto`, `off` is meant as a string.
    if (earlier.some((text) => typeof value !== 'number' || text === texts.get(pointer))) continue;
    throw new InvalidInputError(
      documentId(document) + pointer,
      typeof value === 'number'
        ? 'is a number, and would lose its spelling, as 1.10 becomes 1.1; put it in quotes, or write it as a plain decimal without trailing zeros'
        : 'is a boolean in YAML 1.1, but would arrive as a string, which counts as true; write true or false, or put it in quotes',
    );
  }
}

/** A flag has no reader but Corral, so each unquoted word of YAML 1.1 is in doubt. Elsewhere, `yes` and `on` count as true either way. */
function mayMeanBoolean(pointer: string, word: string): boolean {
  if (!OLD_BOOLEAN.test(word)) return false;
  if (NAMES_FLAG_VALUE.test(pointer)) return true;
  return OLD_FALSE.test(word) && !NAMES_VARIANT.test(pointer) && !NAMES_WORD.test(pointer);
}

function losesSpelling(pointer: string, value: number, text: string): boolean {
  const isFraction = FRACTION.test(text) && !NAMES_VERSION.test(pointer);
  return String(value) !== text && !namesQuantity(pointer) && !NOTHING_LOST.test(text) && !isFraction;
}

const textsOf = async (document: EncryptableDocument, scope: Scope): Promise<Map<string, ConfigValue>> =>
  new Map(leavesOf(await parseInBackground('texts', document, budgetOf(scope))));
