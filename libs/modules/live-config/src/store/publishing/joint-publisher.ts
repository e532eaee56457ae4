import { budgetOf } from '../../background/run-in-background.js';
import type { DocumentChange } from '../../documents.js';
import type { KeyRing } from '../../encryption/key-ring.js';
import type { ConfigClient } from '../../ensemble/client-port.js';
import { ScopeReader } from '../../ensemble/scope-reader.js';
import { ConflictError, ForbiddenError } from '../../errors.js';
import { checkScope, checkText, type Scope } from '../../names.js';
import { PolicyStore } from '../../policy/policy-store.js';
import { checkStoreOptions } from '../store-options.js';
import type { ConfigStoreOptions } from '../types.js';
import { applyChanges, prepareChanges } from './draft.js';
import { keepSecrets } from './keep-secrets.js';
import type { Precondition } from './precondition.js';
import { ReleaseCheck } from './release-check.js';
import { type Commit, ReleaseWriter } from './release-writer.js';
import { readInherited } from './secret-holders.js';

/**
 * One scope of a joint release. A part without changes creates no release, and only requires that its scope is still at `expectedRelease`.
 */
export interface JointPart {
  readonly scope: Scope;
  readonly expectedRelease: number;
  readonly changes: readonly DocumentChange[];
}

export interface JointNote {
  readonly author: string;
  readonly comment: string;
  readonly signal: AbortSignal;
}

/** This class releases several scopes in one transaction of the ensemble, so that either all of them change or none does. */
export class JointPublisher {
  readonly #reader: ScopeReader;
  readonly #writer: ReleaseWriter;
  readonly #check: ReleaseCheck;
  readonly #policies: PolicyStore;
  readonly #keys: KeyRing | undefined;

  constructor(client: ConfigClient, options: ConfigStoreOptions = {}) {
    const { applicationValidators, clock, keys, root, validators } = checkStoreOptions(client, options);
    const reader = new ScopeReader(client, root);
    this.#reader = reader;
    this.#writer = new ReleaseWriter(client, reader, clock);
    this.#check = new ReleaseCheck({ client, reader, keys, validators, applicationValidators });
    this.#policies = new PolicyStore(client, reader.root);
    this.#keys = keys;
  }

  /**
   * Resolves with the release that each part is at afterwards. At least one part must have changes.
   * @throws ForbiddenError if a policy requires approval or stages, which exist only for single scopes; and as `ConfigStore.publish`
   */
  async publish(parts: readonly JointPart[], note: JointNote): Promise<number[]> {
    const changed = parts.filter(({ changes }) => changes.length > 0);
    for (const namespace of new Set(changed.map(({ scope }) => checkScope(scope).namespace))) {
      const { requireApproval, requiredStrategy } = await this.#policies.read(namespace, note.signal);
      if (!requireApproval && requiredStrategy === undefined) continue;
      const rule = requireApproval ? 'approval' : `the strategy ${requiredStrategy}`;
      throw new ForbiddenError(
        `the policy of the namespace ${namespace} requires ${rule}, so a change cannot span several applications; change one at a time`,
      );
    }
    const unchanged = parts.filter((part) => !changed.includes(part));
    const commits = await Promise.all(changed.map((part) => this.#commitOf(part, note)));
    const records = await this.#writer.commitTogether(commits, () =>
      Promise.all(unchanged.map((part) => this.#preconditionOf(part, note.signal))),
    );
    return parts.map((part) => records[changed.indexOf(part)]?.release ?? part.expectedRelease);
  }

  async #commitOf({ changes, expectedRelease, scope }: JointPart, note: JointNote): Promise<Commit> {
    const { signal } = note;
    const budget = budgetOf(scope);
    const prepared = await prepareChanges(changes, scope, this.#keys, budget);
    const secrets = { scope, keys: this.#keys, reader: this.#reader, signal };
    return {
      scope,
      author: checkText('author', note.author),
      comment: checkText('comment', note.comment),
      expectedRelease,
      fence: undefined,
      make: async (base) =>
        applyChanges(base, await keepSecrets(prepared, base, await readInherited(secrets), secrets)),
      touches: prepared.map(({ id }) => id),
      judge: async (record, draft) => ({
        preconditions: await this.#check.check(scope, record, draft, { signal, budget, warnings: new Set() }),
      }),
      signal,
    };
  }

  async #preconditionOf({ expectedRelease, scope }: JointPart, signal: AbortSignal): Promise<Precondition> {
    const { current, version } = await this.#reader.current(checkScope(scope), signal);
    const release = current.stable?.release ?? 0;
    if (release !== expectedRelease) throw new ConflictError(release);
    return { path: this.#reader.paths(scope).current, version };
  }
}
