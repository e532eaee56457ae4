import type { ConfigStoreOptions } from '../../records/types.js';
import type { DocumentChange } from '../../values/documents.js';
import { ConflictError } from '../../values/errors.js';
import { checkScope, type Scope } from '../../values/names.js';
import type { ConfigClient } from '../../znodes/client-port.js';
import { type StoreParts, storePartsOf } from '../store-parts.js';
import type { Precondition } from './precondition.js';
import { Publisher } from './publisher.js';
import { intentOf } from './release-changes.js';

/**
 * One scope of a joint release. A part without changes creates no release, and only requires that its scope is still at `expectedRelease`.
 */
export interface JointPart {
  readonly scope: Scope;
  readonly expectedRelease: number;
  readonly changes: readonly DocumentChange[];
  readonly force?: boolean;
  readonly isVerbatim?: boolean;
}

export interface JointNote {
  readonly author: string;
  readonly comment: string;
  readonly signal: AbortSignal;
}

/** This class releases several scopes in one transaction of the ensemble, so that either all of them change or none does. */
export class JointPublisher {
  readonly #in: StoreParts;

  constructor(client: ConfigClient, options: ConfigStoreOptions = {}) {
    this.#in = storePartsOf(client, options);
  }

  /**
   * Resolves with the release that each part is at afterwards. At least one part must have changes.
   * @throws ForbiddenError if a policy requires approval or stages, which exist only for single scopes; and as `ConfigStore.publish`
   */
  async publish(parts: readonly JointPart[], { signal, ...note }: JointNote): Promise<number[]> {
    const changed = parts.filter(({ changes }) => changes.length > 0);
    const unchanged = parts.filter((part) => !changed.includes(part));
    const records = await new Publisher(this.#in).makeTogether(
      changed.map((part) => intentOf({ ...part, ...note }, { signal }, this.#in)),
      () => Promise.all(unchanged.map((part) => this.#preconditionOf(part, signal))),
    );
    return parts.map((part) => records[changed.indexOf(part)]?.release ?? part.expectedRelease);
  }

  async #preconditionOf({ expectedRelease, scope }: JointPart, signal: AbortSignal): Promise<Precondition> {
    const { current, version } = await this.#in.reader.current(checkScope(scope), signal);
    const release = current.stable?.release ?? 0;
    if (release !== expectedRelease) throw new ConflictError(release);
    return { path: this.#in.reader.paths(scope).current, version };
  }
}
