import type { ConfigDocument, EffectiveConfig } from '../../values/documents.js';
import { valueAt } from '../../values/look-up.js';
import type { ConfigValue } from '../../values/tree.js';
import type { ConfigSnapshot } from '../types.js';
import type { Origin } from './snapshot.js';

/** A configuration as a platform sends it: merged, with its secrets decrypted. */
export interface EffectiveState extends Omit<EffectiveConfig, 'documents'> {
  readonly documents: readonly ConfigDocument[];
}

/**
 * Builds a snapshot from a platform's state. `isCandidate` is always false, because a platform does not say whether a release is a
 * candidate.
 */
export function effectiveSnapshot(state: EffectiveState, origin: Origin): ConfigSnapshot {
  const { defaultsRelease, release, values } = state;
  return {
    ...origin,
    release,
    defaultsRelease,
    isCandidate: false,
    values,
    documents: new Map(state.documents.map((document) => [document.name, document])),
    get: <T extends ConfigValue>(path: string) => valueAt(values, path) as T | undefined,
  };
}
