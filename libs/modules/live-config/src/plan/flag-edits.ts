/**
 * A step of a flag becomes ordinary edits of keys when it is planned. It therefore works on the flag as that is then, and a step that has
 * waited for its time undoes nothing that was changed meanwhile.
 */
import { overridesDocument, seesProfile } from '../values/effective.js';
import { InvalidInputError } from '../values/errors.js';
import { flagsIn } from '../values/flags/changes.js';
import { isDefinition, settingsOf } from '../values/flags/settings.js';
import { applyFlagStep } from '../values/flags/steps.js';
import type { FlagStep } from '../values/flags/types.js';
import { flatKeysOf, isWithin } from '../values/keys/key-names.js';
import type { KeyEdit } from '../values/keys/types.js';
import { isSharedDocument } from '../values/references/marks.js';
import { mergeLayers } from '../values/removals.js';
import { type ConfigValue, isEqualValue } from '../values/tree.js';
import type { LookUp, State } from './inputs.js';
import { type KeyLayer, maskedValue } from './key-layers.js';

/** A definition goes to this document if its own is flat, and can therefore hold neither lists of rules nor types. */
const FLAGS_DOCUMENT = 'flags';

interface FlagEdits {
  readonly edits: KeyEdit[];
  readonly warnings: string[];
}

/** Replaces the steps among checked edits by edits of the keys that they change. @throws InvalidInputError */
export async function resolveFlagSteps(given: readonly KeyEdit[], state: State, force: boolean): Promise<FlagEdits> {
  const result: FlagEdits = { edits: [], warnings: [] };
  for (const edit of given) {
    const { flag, name, profile } = edit;
    if (flag === undefined) {
      result.edits.push(edit);
      continue;
    }
    if (given.some((other) => other !== edit && other.profile === profile && isWithin(other.name, name)))
      throw new InvalidInputError(name, 'is changed twice; give a flag one step in a release');
    const { edits, warnings } = await resolveStep(edit, flag, state);
    result.edits.push(...edits);
    result.warnings.push(...warnings, ...(await checkReach(edit, flag, state, force)));
  }
  return result;
}

const keysOfFlag = ({ keys }: KeyLayer, name: string): string[] =>
  [...keys.keys()].filter((key) => isWithin(key, name));

const valueIn = (layers: readonly KeyLayer[], name: string): ConfigValue | undefined =>
  flagsIn(mergeLayers(layers.map(({ tree }) => tree))).get(name.slice('flags.'.length));

/** Returns a flag as a step would find it, which may be an inherited one. Its secrets are not masked. */
export async function readFlag(
  { name, profile }: Pick<KeyEdit, 'name' | 'profile'>,
  lookUp: LookUp,
): Promise<ConfigValue | undefined> {
  const profiles = profile === undefined ? [] : [profile];
  const own = (await lookUp.layers(profiles)).filter(({ document }) => !isSharedDocument(document));
  return valueIn([...(await lookUp.defaultLayers(profiles)), ...own], name);
}

async function resolveStep({ name, profile }: KeyEdit, step: FlagStep, { lookUp }: State): Promise<FlagEdits> {
  const profiles = profile === undefined ? [] : [profile];
  const own = (await lookUp.layers(profiles)).filter(({ document }) => !isSharedDocument(document));
  const holders = [...(await lookUp.defaultLayers(profiles)), ...own].filter(
    (each) => keysOfFlag(each, name).length > 0,
  );
  const hasSecret = (layer: KeyLayer): boolean =>
    keysOfFlag(layer, name).some((key) => !isEqualValue(maskedValue(layer, key), layer.keys.get(key)));
  // A step would tell its writer what the secret is, and might copy it into a plain document.
  if (holders.some(hasSecret))
    throw new InvalidInputError(name, 'is encrypted; move it to a plain document, or edit its own');
  const present = valueIn(holders, name);
  const value = applyStep(name, present, step);
  if (isEqualValue(present, value)) return { edits: [], warnings: [] };
  const editable = own.filter(({ document }) => document.profile === profile);
  const replaced = editable.filter((layer) => holders.includes(layer));
  const holder = replaced.at(-1);
  const place = holder ?? editable.find(({ document }) => document.name === 'main');
  const isFlat = place?.document.format === 'properties';
  const document = isFlat && isDefinition(value) ? FLAGS_DOCUMENT : place?.document.name;
  const set = (key: string, to: ConfigValue): KeyEdit => ({
    name: key,
    profile,
    document,
    text: JSON.stringify(to),
    type: 'json',
  });
  const unset = (key: string, layer: KeyLayer): KeyEdit => ({
    name: key,
    profile,
    document: layer.document.name,
    unset: true,
  });
  if (holder !== undefined && !isFlat && isDefinition(valueIn([holder], name)) && isDefinition(value)) {
    const before = flatKeysOf(present!, `${name}.`);
    const after = flatKeysOf(value, `${name}.`);
    const removals = [...before.keys()].filter((key) => !after.has(key)).map((key) => unset(key, holder));
    const changed = [...after].filter(([key, to]) => !isEqualValue(before.get(key), to));
    return { edits: [...removals, ...changed.map(([key, to]) => set(key, to))], warnings: [] };
  }
  // Parts of a definition are merged key by key, which could leave a rule with two operators, so the flag is written whole.
  const isInPlace = holder?.document.name === document && holder?.keys.has(name) === true;
  const removals = holder === undefined || isInPlace ? [] : [unset(name, holder)];
  const isCopy = holder === undefined && present !== undefined;
  return {
    edits: [...removals, set(name, value)],
    warnings: isCopy ? [`${name} now overrides the inherited flag, and no longer follows its changes`] : [],
  };
}

function applyStep(name: string, present: ConfigValue | undefined, step: FlagStep): ConfigValue {
  try {
    return applyFlagStep(present, step);
  } catch (error) {
    throw error instanceof RangeError ? new InvalidInputError(name, error.message) : error;
  }
}

/** A profile with a flag of its own does not get the step. Whoever switches a feature off must not believe that it is off there too. */
async function checkReach({ name, profile }: KeyEdit, step: FlagStep, state: State, force: boolean): Promise<string[]> {
  const { lookUp, profilesInUse } = state;
  const warnings = new Set<string>();
  const inUse = new Map(profilesInUse.filter((each) => seesProfile(each, profile)).map((each) => [each.join(), each]));
  for (const profiles of inUse.values()) {
    const layers = await lookUp.layers(profiles);
    const hiding = layers.findLast(
      (layer) =>
        layer.document.profile !== profile &&
        overridesDocument(layer.document, { ...layer.document, profile }) &&
        keysOfFlag(layer, name).length > 0,
    );
    if (hiding === undefined) continue;
    const value = hiding.document.encrypted ? undefined : valueIn(layers, name);
    const cause = `is set by the profile ${hiding.document.profile} too, whose replicas do not get this step`;
    if (step.isOn === false && settingsOf(value)?.isOn !== false && !force)
      throw new InvalidInputError(name, `${cause}; switch it off in that profile first, or pass --force`);
    warnings.add(`${name} ${cause}`);
  }
  return [...warnings];
}
