import { readAhead } from '@corral/timing';
import { type Draft, inlineOf } from '../../plan/draft.js';
import { valuesOf } from '../../plan/restore-keys.js';
import { levelDocument } from '../../records/levels.js';
import { rewriteSecrets, rewriteWorkOf } from '../../records/offload.js';
import { isApplicationNode, partsOfAckName } from '../../records/paths.js';
import type { ReleaseRecord } from '../../records/record.js';
import { Pace } from '../../values/background/pace.js';
import type { TimeBudget } from '../../values/background/run-in-background.js';
import type { LevelDocument } from '../../values/effective.js';
import type { EncryptableDocument } from '../../values/encryption/encrypted-document.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import type { Scope } from '../../values/names.js';
import { type ConfigValidator, knownProfileSets, validateProposal } from '../../values/validation/validate.js';
import { childrenOf, type ConfigClient, withSignal } from '../../znodes/client-port.js';
import { readDocuments, type Reading, readSchemas } from '../../znodes/read-documents.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { skipUnreadable } from '../planning/application-warnings.js';
import { type Precondition, withinRequestSize } from './precondition.js';

/** What a release is checked with. */
export interface ReleaseCheckInputs {
  readonly client: ConfigClient;
  readonly reader: ScopeReader;
  readonly keys: KeyRing | undefined;
  readonly validators: readonly ConfigValidator[];
  /** By the name of the application. */
  readonly applicationValidators: ReadonlyMap<string, ConfigValidator>;
}

/** How long a check may go on. */
export interface CheckCall {
  readonly signal: AbortSignal | undefined;
  readonly budget: TimeBudget;
  /** Collects what is valid, but probably a mistake. */
  readonly warnings: Set<string>;
}

/** The documents of a scope as they are stored, or as they will be, and its schemas. */
export interface ScopeContent {
  readonly scope: Scope;
  readonly release: number;
  readonly documents: readonly EncryptableDocument[];
  readonly schemas: ReadonlyMap<string, unknown>;
}

export async function readContent(
  reader: ScopeReader,
  scope: Scope,
  record: ReleaseRecord,
  reading: Reading,
): Promise<ScopeContent> {
  const documents = await readDocuments(reader, scope, record, reading);
  return { scope, release: record.release, documents, schemas: await readSchemas(reader, scope, record, reading) };
}

/**
 * Checks a release before it is written: what every known combination of profiles would see of it, together with the defaults of the
 * namespace. A release of the defaults is checked for every application that inherits them and has a schema.
 */
export class ReleaseCheck {
  readonly #in: ReleaseCheckInputs;
  /** The defaults are parsed once for all their applications. */
  readonly #levels = new WeakMap<ScopeContent, Promise<LevelDocument[]>>();

  constructor(inputs: ReleaseCheckInputs) {
    this.#in = inputs;
  }

  /**
   * Says what it relied on outside the scope. Two scopes may be released at the same moment: the second one finds it changed, and is
   * checked anew. @throws ValidationError | KeyMissingError, and errors of reading
   */
  async check(scope: Scope, record: ReleaseRecord, draft: Draft, call: CheckCall): Promise<readonly Precondition[]> {
    const { reader } = this.#in;
    const { signal } = call;
    const readProposed = (): Promise<ScopeContent> =>
      readContent(reader, scope, record, { inline: inlineOf(draft), signal });
    if (scope.application === undefined) return this.#checkDefaults(scope, record, readProposed, call);
    if (!this.#hasChecks(scope, record)) return [];
    const defaults = await this.#stable({ namespace: scope.namespace }, signal);
    // The schemas of the defaults do not judge an application.
    await this.validate([await defaults.read({ schemas: {} }), await readProposed()], call);
    return [defaults.precondition];
  }

  async #checkDefaults(
    scope: Scope,
    record: ReleaseRecord,
    readProposed: () => Promise<ScopeContent>,
    call: CheckCall,
  ): Promise<readonly Precondition[]> {
    const { signal } = call;
    // First the version, then the list: an application that is not in the list yet will change the version with its first release.
    const namespace = await this.#namespace(scope, signal);
    const applications = (await childrenOf(this.#in.client, namespace.path, signal)).filter(isApplicationNode);
    if (!this.#hasChecks(scope, record) && applications.length === 0) return [namespace];
    const proposed = await readProposed();
    await this.validate([proposed], call);
    const judged: Precondition[] = [];
    const others: Precondition[] = [];
    const stables = readAhead(applications, (application) => this.#stable({ ...scope, application }, signal));
    for await (const [application, { precondition, read, record: own }] of stables) {
      // Without a check its documents do not matter: they may be damaged, or need a key that is not here.
      const hasChecks = Object.keys(own.schemas).length > 0 || this.#in.applicationValidators.has(application);
      // Its warnings are about its own documents, so they belong to its own releases.
      if (hasChecks) await this.validate([proposed, await read()], { ...call, warnings: new Set() });
      // One without a current release is yet to have its first release, and one without a schema may be about to get one.
      if (precondition.version !== undefined) (hasChecks ? judged : others).push(precondition);
    }
    return withinRequestSize([namespace, ...judged, ...others]);
  }

  #hasChecks(scope: Scope, { schemas }: ReleaseRecord): boolean {
    return Object.keys(schemas).length > 0 || this.#validatorsOf(scope).length > 0;
  }

  #validatorsOf({ application = '' }: Scope): readonly ConfigValidator[] {
    const own = this.#in.applicationValidators.get(application);
    return own === undefined ? this.#in.validators : [...this.#in.validators, own];
  }

  /** Validates what the subscribers of the last of `contents` would see. The defaults come first. @throws as `check` */
  async validate(contents: readonly ScopeContent[], { budget, signal, warnings }: CheckCall): Promise<void> {
    const { client, reader } = this.#in;
    const { release, schemas, scope } = contents.at(-1)!;
    const validators = this.#validatorsOf(scope);
    if (schemas.size + validators.length === 0) return;
    const acks = await childrenOf(client, reader.paths(scope).acks, signal);
    const scopes = await Promise.all(contents.map((each) => this.levelsOf(each)));
    const readStable = (each: Scope): Promise<ScopeContent> => this.#stable(each, signal).then(({ read }) => read());
    const proposal = {
      release: scope.application === undefined ? 0 : release,
      defaultsRelease: contents[0]!.release,
      scopes,
      schemas: [...schemas],
      validators,
      // A release may repair a damaged one, which therefore counts as empty.
      readStable: () =>
        Promise.all(contents.map(async (each) => this.levelsOf(await readStable(each.scope)))).catch(skipUnreadable),
      readStableSchemas: async () => [...(await readStable(scope)).schemas],
      profileSets: knownProfileSets(
        scopes.flat(),
        acks.map((name) => partsOfAckName(name).profiles),
      ),
    };
    for (const warning of await validateProposal(proposal, budget)) warnings.add(warning);
  }

  /** Returns the values of the documents in the clear. @throws KeyMissingError | IntegrityError */
  levelsOf(content: ScopeContent): Promise<LevelDocument[]> {
    const read = async (): Promise<LevelDocument[]> => {
      const { documents, scope } = content;
      const [pace, levels] = [new Pace(), [] as LevelDocument[]];
      for (const stored of documents) {
        await pace.before(rewriteWorkOf(stored));
        const clear = await rewriteSecrets('decrypt', stored, scope, this.#in.keys);
        levels.push(levelDocument({ ...clear, value: await valuesOf(clear, scope) }));
      }
      return levels;
    };
    if (!this.#levels.has(content)) this.#levels.set(content, read());
    return this.#levels.get(content)!;
  }

  /** Returns the release in force, with the znode that must not change until the checked one is made. */
  async #stable(
    scope: Scope,
    signal: AbortSignal | undefined,
  ): Promise<{
    record: ReleaseRecord;
    precondition: Precondition;
    read: (part?: Partial<ReleaseRecord>) => Promise<ScopeContent>;
  }> {
    const { reader } = this.#in;
    const { inline, record, version } = await reader.stable(scope, signal);
    const precondition = { path: reader.paths(scope).current, version };
    return {
      record,
      precondition,
      read: (part) => readContent(reader, scope, { ...record, ...part }, { inline, signal }),
    };
  }

  async #namespace(scope: Scope, signal: AbortSignal | undefined): Promise<Precondition & { version: number }> {
    const { client, reader } = this.#in;
    const path = reader.paths(scope).namespace;
    const stat = await client.exists(path, withSignal(signal));
    // The publisher creates it if it is absent.
    return { path, version: stat?.version ?? 0 };
  }
}
