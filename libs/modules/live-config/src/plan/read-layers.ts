import type { ReleaseRecord } from '../records/record.js';
import { inMergeOrder } from '../values/effective.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import { TooLargeError } from '../values/errors.js';
import { limits } from '../values/limits.js';
import { documentId, type Scope } from '../values/names.js';
import { readDocuments } from '../znodes/levels.js';
import type { ScopeReader } from '../znodes/scope-reader.js';
import { type KeyLayer, layerOf } from './key-layers.js';

/** The current release of one scope, as a combination of profiles sees it. */
export interface ScopeLayers {
  readonly record: ReleaseRecord;
  readonly rollingOut: number | undefined;
  /** The layers are in the order of merging. */
  readonly layers: readonly KeyLayer[];
  readonly otherDocuments: readonly string[];
}

export async function readLayers(
  { reader, ring }: { readonly reader: ScopeReader; readonly ring: KeyRing | undefined },
  scope: Scope,
  profiles: readonly string[],
  signal: AbortSignal | undefined,
): Promise<ScopeLayers> {
  const { inline, record, rollout } = await reader.stable(scope, signal);
  const layers: KeyLayer[] = [];
  const otherDocuments: string[] = [];
  let characters = 0;
  for (const document of inMergeOrder(
    await readDocuments(reader, scope, record, { inline, signal }, profiles),
    profiles,
  )) {
    const layer = await layerOf(document, scope, ring);
    if (layer === undefined) otherDocuments.push(documentId(document));
    else layers.push(layer);
    for (const name of layer?.keys.keys() ?? []) characters += name.length;
    if (characters > limits.keyCharactersMax)
      throw new TooLargeError('length of the full names of all keys', characters, limits.keyCharactersMax);
  }
  return { record, rollingOut: rollout?.state.release, layers, otherDocuments };
}
