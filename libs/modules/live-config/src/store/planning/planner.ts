/**
 * A plan tells an operator what applying a folder would change, before anything is written. Checking each scope alone would not do,
 * because an application's configuration is merged with the defaults of its namespace, and both may change. The planner therefore
 * validates the desired state of the namespace as a whole, and orders the releases so that the states in between are valid too.
 *
 * A plan takes no lock. Each of its releases names the release that it was planned against, and fails with a conflict if the scope has
 * changed since, so it never overwrites what the operator has not seen.
 *
 * `scope-comparison.ts` runs `plan` on each scope, `staging.ts` decides on the stages, and `plannedRelease` turns the plan of a scope
 * into a request.
 */
import { createHmac } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type NamespacePolicy, rolloutUnder } from '../../plan/policy.js';
import { folderIdOf } from '../../plan/sources.js';
import { planStaging } from '../../plan/staging.js';
import type { DesiredScope, NamespacePlan, PlanOptions, PlanRequest, ScopePlan } from '../../plan/types.js';
import type { Ack } from '../../records/ack.js';
import { tokensInBackground } from '../../records/offload.js';
import type { ReleaseRecord } from '../../records/record.js';
import { checkRolloutSpec } from '../../records/rollout-spec.js';
import type { ReleaseRequest } from '../../records/types.js';
import { type Fleet, groupsOf } from '../../rollout/groups.js';
import { budgetOf } from '../../values/background/run-in-background.js';
import { type LevelDocument, mergeLevels, seesProfile } from '../../values/effective.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { InvalidInputError, LiveConfigError } from '../../values/errors.js';
import { DeclaredKeys } from '../../values/keys/declared-keys.js';
import { type FlatKeys, flatKeysOf } from '../../values/keys/key-names.js';
import { checkScope, describeScope, documentId, type Scope } from '../../values/names.js';
import { knownProfileSets } from '../../values/validation/validate.js';
import { readAudience } from '../../znodes/read-audience.js';
import { checkMergeOptions } from '../publishing/release-changes.js';
import { findLostFlags, readFlagUsers } from '../publishing/flags-in-use.js';
import type { ScopeContent } from '../publishing/release-check.js';
import { type Outline, outlineOf } from '../references/outline.js';
import { checkResolves } from '../references/reference-check.js';
import { isReached } from '../references/referrers.js';
import type { StoreParts } from '../store-parts.js';
import { skipUnreadable } from './application-warnings.js';
import { FolderRecord } from './folder-record.js';
import { checkIsMeant } from './mistyped-scope.js';
import { compareScope, type Comparison, noDifference } from './scope-comparison.js';

/** At most this many scopes are read at the same time. */
const READS_MAX = 32;
const HASH_LENGTH = 16;
const NAMES_MAX = 10;

/** Each release is validated against the current state of the other level, so an application may have to go before the defaults. */
const STEP = { beforeDefaults: 1, defaults: 2, afterDefaults: 3 };

interface StoredScope {
  readonly scope: Scope;
  readonly desired: DesiredScope | undefined;
  /** The newest release: the one being rolled out, if there is one. */
  readonly record: ReleaseRecord;
  readonly release: number;
  readonly subscribers: readonly Ack[];
  /** Whether a proposal of the folder is pending, which the folder must be published again to confirm or to outdate. */
  readonly hasProposal?: boolean;
}

interface ComparedScope extends StoredScope, Comparison {
  readonly errors: readonly string[];
}

/** Compares a namespace with a desired state, and validates that state as a whole. Each scope is read once, and nothing is written. */
export class Planner {
  readonly #in: StoreParts;
  /** The defaults are read once for all their applications. */
  readonly #outlines = new WeakMap<ScopeContent, Promise<Outline>>();

  constructor(parts: StoreParts) {
    this.#in = parts;
  }

  async plan(request: PlanRequest, { signal }: PlanOptions): Promise<NamespacePlan> {
    const { keys, policies, reader } = this.#in;
    const { namespace } = checkScope({ namespace: request.namespace });
    const desired = new Map(request.scopes.map((one) => [checkScope({ ...one, namespace }).application, one]));
    if (desired.size < request.scopes.length) throw new InvalidInputError('scopes', 'must name each application once');
    checkMergeOptions(request);
    await reader.sync({ namespace }, signal);
    const isWhole = request.partial !== true || desired.has(undefined);
    const stored = isWhole ? await reader.applications(namespace, signal) : [];
    const names = new Set([...stored, ...desired.keys()].filter((name) => name !== undefined));
    const all: Scope[] = [{ namespace }, ...[...names].sort().map((application) => ({ namespace, application }))];
    const found: StoredScope[] = [];
    for (let i = 0; i < all.length; i += READS_MAX) {
      const reads = all
        .slice(i, i + READS_MAX)
        .map((scope) => this.#read(scope, desired.get(scope.application), signal));
      found.push(...(await Promise.all(reads)));
    }
    const folder = request.partial === true ? undefined : await FolderRecord.read(request, found, reader, signal);
    folder?.checkIsSame();
    const proposed = folder ? await this.#in.proposals.pendingFrom(folderIdOf(request.source), namespace, signal) : [];
    for (const { approval } of proposed) {
      const i = found.findIndex(({ scope }) => scope.application === approval.scope.application);
      const one = found[i] ?? (await this.#read(approval.scope, undefined, signal));
      // Folders of 0.7.0 share one name, so the proposal for a released application may be that of another folder.
      if (one.desired !== undefined || one.release === 0 || i === 0)
        found[i < 0 ? found.length : i] = { ...one, hasProposal: true };
    }
    const defaults = await this.#compareDefaults(found[0]!, request, folder, signal);
    const { documents: inherited } = defaults.after;
    const applications = await inTurns(found.slice(1), (one) => this.#compare(one, request, inherited, signal), signal);
    const loaded = [defaults, ...applications];
    const reached = defaults.documents.length > 0 ? await this.#reachedBy(defaults, applications) : undefined;
    const subscribers = (reached ?? []).flatMap((application) => application.subscribers);
    const invalid = hasChanges(defaults) ? await this.#errorsOf([defaults.after]) : [];
    const plans = [
      {
        ...planOf({ ...defaults, subscribers }, STEP.defaults, invalid),
        ...(reached && { applications: reached.map(({ scope }) => scope.application!) }),
      },
      ...(await inTurns(applications, (one) => this.#planApplication(one, defaults, request, signal), signal)),
    ];
    const policy = await policies.read(namespace, signal);
    const rollout = rolloutUnder(policy, { ...request, rollout: request.rollout && checkRolloutSpec(request.rollout) });
    const scopes: ScopePlan[] = [];
    for (const [i, plan] of plans.entries()) {
      if (!isWorthReporting(plan)) continue;
      const present = (i === 0 ? applications : [loaded[i]!]).filter((each) => each.subscribers.length > 0);
      const fleet = new Map(present.map((each) => [each.scope.application!, each.subscribers]));
      scopes.push(rollout === undefined ? plan : await this.#withStaging(plan, { request, policy, fleet }, signal));
    }
    scopes.sort((a, b) => a.step - b.step);
    const unchanged = loaded.filter((one) => one.desired && !hasChanges(one) && one.errors.length === 0);
    return { hash: hashOf(request, loaded, keys), scopes, unchanged: unchanged.length };
  }

  async #withStaging(
    plan: ScopePlan,
    {
      fleet,
      policy,
      request,
    }: { readonly fleet: Fleet; readonly policy: NamespacePolicy; readonly request: PlanRequest },
    signal?: AbortSignal,
  ): Promise<ScopePlan> {
    const { reader } = this.#in;
    const { documents: changes, release: base, scope } = plan;
    if (!hasChanges(plan)) return plan;
    const { current } = await reader.current(scope, signal);
    const groups = groupsOf(fleet, await readAudience(this.#in, { scope, fleet, changes }, signal));
    const kind = { changesDocuments: changes.length > 0, goesBack: false, isFromFolder: request.partial !== true };
    const change = { ...request, ...kind, scope, base, release: current.lastRelease + 1 };
    const { state: _state, warnings, ...staging } = planStaging(change, policy, groups);
    return { ...plan, ...staging, ...(warnings.length > 0 && { warnings: [...(plan.warnings ?? []), ...warnings] }) };
  }

  async #read(scope: Scope, desired: DesiredScope | undefined, signal: AbortSignal | undefined): Promise<StoredScope> {
    const { reader } = this.#in;
    const { current } = await reader.current(scope, signal);
    const record = await reader.record(scope, current.rollout?.candidate ?? current.stable, current.inline, signal);
    const subscribers =
      scope.application === undefined ? [] : [...(await this.#in.subscribers.acks(scope, signal)).values()];
    return { scope, desired, record, release: current.stable?.release ?? 0, subscribers };
  }

  /** A folder without `_defaults` asks for no defaults, so it deletes those that it has supplied. */
  async #compareDefaults(
    found: StoredScope,
    request: PlanRequest,
    folder: FolderRecord | undefined,
    signal: AbortSignal | undefined,
  ): Promise<ComparedScope> {
    const isEmptied = found.desired === undefined && (await folder?.hasDroppedDefaults()) === true;
    const compared = await this.#compare(
      isEmptied ? { ...found, desired: { documents: [] } } : found,
      request,
      [],
      signal,
    );
    const deletes = compared.documents.some(
      ({ kind, values }) => kind === 'removed' || values.some((value) => value.kind === 'removed'),
    );
    if (deletes) await folder?.checkMayDeleteDefaults();
    const note = found.desired === undefined && !isEmptied ? folder?.describeStayingDefaults() : undefined;
    return note === undefined ? compared : { ...compared, warnings: [note] };
  }

  async #compare(
    found: StoredScope,
    request: PlanRequest,
    inherited: ScopeContent['documents'],
    signal: AbortSignal | undefined,
  ): Promise<ComparedScope> {
    const { keys, reader } = this.#in;
    const { desired, record, scope, subscribers } = found;
    try {
      const isNew = desired !== undefined && record.release === 0 && subscribers.length === 0;
      const siblings = request.scopes.map(({ application }) => application);
      if (isNew && request.force !== true) await checkIsMeant(scope, reader, siblings, signal);
      const isRead = desired !== undefined && (scope.application === undefined || subscribers.length > 0);
      const declared = isRead ? await this.#in.subscribers.declaredKeys(scope, signal) : DeclaredKeys.NONE;
      const comparison = await compareScope(record, desired, request, {
        readAcks: () => this.#in.subscribers.acks(scope, signal).then((acks) => [...acks.values()], skipUnreadable),
        scope,
        reader,
        keys,
        signal,
        inherited,
        declared,
      });
      return { ...found, ...comparison, errors: [] };
    } catch (error) {
      if (!(error instanceof LiveConfigError)) throw error;
      return {
        ...found,
        ...noDifference({ scope, release: 0, documents: [], schemas: new Map() }),
        errors: [error.message],
      };
    }
  }

  async #planApplication(
    application: ComparedScope,
    defaults: ComparedScope,
    request: PlanRequest,
    signal: AbortSignal | undefined,
  ): Promise<ScopePlan> {
    const { after, before } = application;
    const isAffected = defaults.errors.length === 0 && (hasChanges(application) || hasChanges(defaults));
    const warnings = new Set(application.warnings);
    const errors = isAffected ? await this.#errorsOf([defaults.after, after], warnings) : [];
    if (isAffected && errors.length === 0 && request.force !== true)
      errors.push(...(await this.#lostFlagsOf(application, defaults, signal)));
    const plan = (step: number, invalid: readonly string[]): ScopePlan =>
      planOf({ ...application, warnings: [...warnings] }, step, invalid);
    const isValid = async (...levels: ScopeContent[]): Promise<boolean> => (await this.#errorsOf(levels)).length === 0;
    const hasOrder = errors.length === 0 && hasChanges(application) && hasChanges(defaults);
    // A plan counts on a release that is being rolled out, so the defaults must wait for its outcome.
    const isOnTrial = application.desired !== undefined && application.record.release !== application.release;
    if (!hasOrder) return plan(isOnTrial && hasChanges(defaults) ? STEP.beforeDefaults : STEP.afterDefaults, errors);
    const { canGoFirst, keys } = await this.#strayKeysOf(application, defaults);
    // A value that overrides a secret is encrypted only if the defaults have that secret already.
    const keepsSecrets = async (): Promise<boolean> => {
      const ifFirst = new Set(
        await secretsIn(await this.#compare(application, request, defaults.before.documents, signal)),
      );
      return (await secretsIn(application)).every((place) => ifFirst.has(place));
    };
    if (keys.length > 0 && canGoFirst && (await isValid(defaults.before, after)) && (await keepsSecrets()))
      return plan(STEP.beforeDefaults, []);
    if (await isValid(defaults.after, before)) {
      if (keys.length > 0)
        warnings.add(
          `${keys.slice(0, NAMES_MAX).join(', ')} will have neither the old nor the new value until the defaults and the application are both released; move such keys in a change of their own`,
        );
      return plan(STEP.afterDefaults, []);
    }
    const leak =
      'must be released before the defaults, and overrides a new secret of theirs; mark its value with {encrypt}';
    if (await isValid(defaults.before, after)) return plan(STEP.beforeDefaults, (await keepsSecrets()) ? [] : [leak]);
    const advice = 'is valid only if the defaults change at the same moment; relax its schema in an earlier change';
    return plan(STEP.afterDefaults, [advice]);
  }

  async #lostFlagsOf(application: ComparedScope, defaults: ComparedScope, signal?: AbortSignal): Promise<string[]> {
    const { errors, scope: user, subscribers } = application;
    const [use] = errors.length > 0 ? [] : await readFlagUsers(user, this.#in.subscribers, signal);
    if (use === undefined) return [];
    const levelsOf = (version: 'after' | 'before'): Promise<Outline[]> =>
      Promise.all([defaults, application].map((each) => this.#outlineOf(each[version])));
    const inUse = subscribers.map(({ profiles }) => profiles);
    const loss = findLostFlags({ user, names: use.names, inUse }, await levelsOf('before'), await levelsOf('after'));
    return loss === undefined ? [] : [loss.message];
  }

  async #strayKeysOf(application: ComparedScope, defaults: ComparedScope): Promise<StrayKeys> {
    const levelsOf = ({ after, before }: ComparedScope): Promise<Levels> =>
      Promise.all([this.#in.check.levelsOf(before), this.#in.check.levelsOf(after)]);
    const profiles = application.subscribers.map((subscriber) => subscriber.profiles);
    // Nothing runs on half of an application's first release, unless it has started on the defaults alone.
    if (application.release === 0 && profiles.length === 0) return { keys: [], canGoFirst: false };
    try {
      return findStrayKeys(await levelsOf(defaults), await levelsOf(application), profiles);
    } catch (error) {
      // A plan without schemas needs no key ring.
      if (!(error instanceof LiveConfigError)) throw error;
      return { keys: [], canGoFirst: false };
    }
  }

  #outlineOf(content: ScopeContent): Promise<Outline> {
    if (!this.#outlines.has(content))
      this.#outlines.set(content, outlineOf(content.documents, content.scope, this.#in.keys));
    return this.#outlines.get(content)!;
  }

  /** Returns the applications that the change of the defaults reaches. */
  async #reachedBy(defaults: ComparedScope, applications: readonly ComparedScope[]): Promise<ComparedScope[]> {
    const versions = [await this.#outlineOf(defaults.before), await this.#outlineOf(defaults.after)] as const;
    const reached: ComparedScope[] = [];
    for (const each of applications) {
      await nextTurn();
      const inUse = each.subscribers.map(({ profiles }) => profiles);
      if (isReached(versions, await this.#outlineOf(each.after), inUse)) reached.push(each);
    }
    return reached;
  }

  /** Validates the last of `contents` as a release would be validated, and adds to `warnings`. */
  async #errorsOf(contents: readonly ScopeContent[], warnings = new Set<string>()): Promise<string[]> {
    try {
      const outlines = await Promise.all(contents.map((each) => this.#outlineOf(each)));
      checkResolves(contents.at(-1)!.scope, outlines, []);
      await this.#in.check.validate(contents, {
        budget: budgetOf(contents.at(-1)!.scope),
        signal: undefined,
        warnings,
      });
      return [];
    } catch (error) {
      if (!(error instanceof LiveConfigError)) throw error;
      return [error.message];
    }
  }
}

/** Whether applying the plan of a scope creates a release. */
export const hasChanges = ({ documents, schemas }: Pick<ScopePlan, 'documents' | 'schemas'>): boolean =>
  documents.length + schemas.length > 0;

/** Returns the places of the values that a release would store encrypted. */
async function secretsIn({ after, scope }: ComparedScope): Promise<string[]> {
  const places: string[] = [];
  for (const document of after.documents)
    for (const pointer of (await tokensInBackground(document, scope)).keys())
      places.push(`${documentId(document)} ${pointer}`);
  return places;
}

const isWorthReporting = (plan: ScopePlan): boolean =>
  hasChanges(plan) ||
  plan.errors.length + plan.unmanaged.length > 0 ||
  (plan.rollingOut ?? plan.drift ?? plan.news) !== undefined ||
  (plan.scope.application === undefined && plan.warnings !== undefined);

function planOf(loaded: ComparedScope, step: number, invalid: readonly string[]): ScopePlan {
  const { desired, documents, outsideEdits, record, release, schemas, scope, subscribers, unmanaged } = loaded;
  const isRollingOut = record.release !== release;
  const { drift = [], failedRelease, hasProposal, news = [], warnings = [] } = loaded;
  // The folder may be valid without the keys that were changed elsewhere, so those hold back only their own scope.
  const blocked = drift.length > 0 && invalid[0] !== undefined ? `with the kept keys, the ${invalid[0]}` : undefined;
  const errors = [...loaded.errors, ...(blocked === undefined ? invalid : [])];
  const held =
    isRollingOut && hasChanges(loaded)
      ? `release ${record.release} is being rolled out; wait for it, or abort it`
      : blocked;
  if (held !== undefined) errors.push(held);
  const instances = subscribers
    .filter(({ profiles }) => documents.some(({ profile }) => seesProfile(profiles, profile)))
    .map(({ instanceId }) => instanceId);
  const rolling = isRollingOut && desired !== undefined && { rollingOut: record.release };
  const notes = {
    ...rolling,
    ...(held !== undefined && { held }),
    ...(warnings.length > 0 && { warnings }),
    ...(drift.length > 0 && { drift }),
    ...(failedRelease && { failedRelease }),
    ...((news.length > 0 || hasProposal) && { news }),
  };
  return { scope, release, step, documents, schemas, unmanaged, outsideEdits, instances, ...notes, errors };
}

/**
 * Returns the hash of a plan. It is an HMAC, because the hash is printed and the desired state has secrets. Testing a guess against it
 * therefore requires the key.
 */
function hashOf(request: PlanRequest, all: readonly ComparedScope[], keys: KeyRing | undefined): string {
  const hmac = createHmac('sha256', keys?.primaryKey ?? '').update(
    `plan ${request.prune === true}${request.reapply === true ? ' reapply' : ''}`,
  );
  const { keep, renamedFrom, source, take } = request;
  if ((source ?? renamedFrom ?? take ?? keep) !== undefined)
    hmac.update(JSON.stringify([source, renamedFrom, take, keep]));
  for (const { desired, record, scope } of all) {
    const base =
      request.resumes !== undefined && record.source?.plan === request.resumes ? record.parent : record.release;
    const isPruned = request.prune === true && request.partial !== true && base > 0;
    if (desired === undefined && scope.application !== undefined && !isPruned) continue;
    const documents = desired?.documents.map((one) => [one.profile, one.name, one.format, one.content, one.encrypted]);
    hmac.update(JSON.stringify([describeScope(scope), base, documents ?? [], desired?.schemas ?? {}]));
  }
  return hmac.digest('hex').slice(0, HASH_LENGTH);
}

/**
 * Runs the work for one item at a time, and yields to the event loop before each. The work may never wait for I/O, and a platform has other
 * requests to serve.
 */
async function inTurns<T, Result>(
  items: readonly T[],
  work: (item: T) => Promise<Result>,
  signal: AbortSignal | undefined,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    await nextTurn();
    signal?.throwIfAborted();
    results.push(await work(item));
  }
  return results;
}

/** The documents of a scope before and after a plan. */
type Levels = readonly [before: readonly LevelDocument[], after: readonly LevelDocument[]];

interface StrayKeys {
  /** The application's keys that have neither their old value nor their new one if the defaults go first. */
  readonly keys: readonly string[];
  /** Whether the other order has no such key, and lacks no new default that the application's own change may need. */
  readonly canGoFirst: boolean;
}

/**
 * An application runs on half of a change between its own release and that of its defaults. It then lacks a key that has left the defaults
 * and has not reached the application yet, for example, or gets a new default that it is about to override.
 */
function findStrayKeys(defaults: Levels, own: Levels, profilesInUse: readonly (readonly string[])[]): StrayKeys {
  const found = [[], ...knownProfileSets([...defaults, ...own].flat(), profilesInUse)].map((profiles) => {
    const keysOf = (...levels: Levels): FlatKeys => flatKeysOf(mergeLevels(levels, profiles).values);
    const [before, after] = [keysOf(defaults[0], own[0]), keysOf(defaults[1], own[1])];
    const strayIn = (half: FlatKeys): string[] =>
      [...before.keys(), ...half.keys()].filter((key) =>
        [before, after].every((end) => !isDeepStrictEqual(end.get(key), half.get(key))),
      );
    const ownFirst = keysOf(defaults[0], own[1]);
    const canGoFirst = strayIn(ownFirst).length === 0 && [...after.keys()].every((key) => ownFirst.has(key));
    return { keys: strayIn(keysOf(defaults[1], own[0])), canGoFirst };
  });
  return {
    keys: [...new Set(found.flatMap(({ keys }) => keys))],
    canGoFirst: found.every(({ canGoFirst }) => canGoFirst),
  };
}

/** The release that carries out the plan of a scope. It fails with a `ConflictError` if the scope has changed since. */
export function plannedRelease(
  { documents, news = [], release, schemas, scope }: ScopePlan,
  desired: DesiredScope | undefined,
): ReleaseRequest {
  const wanted = new Map(desired?.documents.map((document) => [documentId(document), document]));
  return {
    scope,
    changes: [...new Set([...documents.map(documentId), ...news])].map((id) => {
      const [name = '', profile] = id.split('/').reverse();
      return wanted.get(id) ?? { name, profile, delete: true };
    }),
    schemas: Object.fromEntries(
      schemas.map(({ kind, name }) => [name, kind === 'removed' ? undefined : desired?.schemas?.[name]]),
    ),
    expectedRelease: release,
  };
}
