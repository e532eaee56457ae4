/** Finds the documents that set a key, and the release that last changed it in each. */
import type { ConfigStore, ConfigValue, Scope } from '@corral/live-config';
import {
  describeScope,
  documentId,
  isFlagDefinition,
  isSharedDocument,
  isTree,
  levelsOf,
  maskTokens,
  mergeLevels,
  profilesInEffect,
  seesProfile,
  SHARED_DOCUMENT,
  type StoredDocument,
  valueAt,
} from '@corral/live-config/internal';
import { inBatches } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import { configProblem } from '../contract/config/config-problem.js';
import type { ExplainKeyDto } from '../contract/config/keys.js';
import type { KeyExplanation, KeySetting } from '../contract/config/responses.js';
import { invalidField, ProblemError } from '../contract/problem.js';
import type { DirectCall } from './calls.js';
import { findSubscriber, processCaveatsOf, releaseCaveatOf } from './explain-instance.js';

type Call = Pick<DirectCall, 'signal'>;

/** @throws ProblemError */
export async function explainKey(
  store: ConfigStore,
  { instance: instanceId, key: name, profiles: given, ...target }: Scope & ExplainKeyDto,
  call: Call,
): Promise<KeyExplanation> {
  if (instanceId !== undefined && given !== undefined)
    throw invalidField('profiles', 'cannot be combined with an instance, which has its own');
  const instance = instanceId === undefined ? undefined : await findSubscriber(store, target, instanceId, call);
  const profiles = instance?.profiles ?? given ?? [];
  const rank = ({ profile }: StoredDocument): number =>
    profile === undefined ? -1 : profilesInEffect(profiles).indexOf(profile);
  const settings: KeySetting[] = [];
  const caveats = instance === undefined ? [] : processCaveatsOf(instance, name);
  const levels = [];
  const { application, namespace } = target;
  for (const scope of application === undefined ? [{ namespace }] : [{ namespace }, { namespace, application }]) {
    const status = await store.status(scope, call);
    const release = instance?.[scope.application === undefined ? 'defaultsRelease' : 'release'] ?? status.release;
    const listed = await store.listDocuments(scope, { ...call, release });
    const wanted = listed.filter(({ profile }) => seesProfile(profiles, profile));
    const documents = await inBatches(wanted, (each) =>
      store.getDocument(scope, { name: each.name, profile: each.profile }, { ...call, release }),
    );
    levels.push(levelsOf(documents));
    // In the order of merging.
    for (const document of documents
      .filter((each) => application === undefined || !isSharedDocument(each))
      .sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1))) {
      if (document.encrypted)
        caveats.push(
          `document ${documentId(document)} of ${describeScope(scope)} is encrypted as a whole, and may set it`,
        );
      if (valueIn(document, name) !== undefined)
        settings.unshift(await settingOf(store, { scope, release, document, name }, call));
    }
    const { rollout } = status;
    const caveat =
      instance === undefined
        ? rollout &&
          `some instances run release ${rollout.release} of ${describeScope(scope)}, which is being rolled out`
        : releaseCaveatOf(release, status);
    if (caveat !== undefined) caveats.push(caveat);
  }
  const [setBy, ...overrides] = settings;
  const isShared = setBy?.document.split('/').at(-1) === SHARED_DOCUMENT;
  const value = isShared ? setBy.value : valueAt(mergeLevels(levels, profiles).values, name);
  if (value === undefined || setBy === undefined)
    throw new ProblemError(
      'not-found',
      [`${instanceId ?? describeScope(target)} has no value ${name}`, ...caveats].join('; '),
    );
  // The definition of a flag is one value.
  if (isTree(value) && Object.keys(value).length > 0 && !isFlagDefinition(name, value))
    throw new ProblemError(
      'not-found',
      `${name} has several values; name one, such as ${name}.${Object.keys(value)[0]}`,
    );
  const referrers = await store.keys.referrers(target, { name, isShared }, call);
  const resolved = JSON.parse(maskTokens(JSON.stringify(value))) as ConfigValue;
  return {
    name,
    setBy,
    overrides,
    caveats,
    ...(instance && { instance }),
    ...(!isDeepStrictEqual(resolved, setBy.value) && { resolved }),
    ...(referrers.length > 0 && { referrers }),
  };
}

function valueIn(document: StoredDocument, name: string): ConfigValue | undefined {
  const { value } = levelsOf([document])[0]!;
  return isTree(value) ? valueAt(value, name) : undefined;
}

interface Place {
  readonly scope: Scope;
  readonly release: number;
  readonly document: StoredDocument;
  readonly name: string;
}

/** Goes back to the release that last changed this value, or to the oldest one that is retained. */
async function settingOf(
  store: ConfigStore,
  { document, name, release: current, scope }: Place,
  call: Call,
): Promise<KeySetting> {
  const value = valueIn(document, name)!;
  const key = { name: document.name, profile: document.profile };
  let info = await store.release(scope, current, call);
  try {
    while (info.parent > 0) {
      if (info.changes.some((change) => documentId(change) === documentId(key))) {
        const before = await store.getDocument(scope, key, { ...call, release: info.parent });
        if (!isDeepStrictEqual(valueIn(before, name), value)) break;
      }
      info = await store.release(scope, info.parent, call);
    }
  } catch (error) {
    if (configProblem(error)?.kind !== 'not-found') throw error;
  }
  const { approvedBy, author, comment, createdAtMs, release, source } = info;
  const masked = JSON.parse(maskTokens(JSON.stringify(value))) as ConfigValue;
  return {
    scope: describeScope(scope),
    document: documentId(key),
    value: masked,
    release,
    author,
    comment,
    createdAtMs,
    source,
    approvedBy,
  };
}
