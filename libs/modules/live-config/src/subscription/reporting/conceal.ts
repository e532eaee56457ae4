import type { EffectiveConfig } from '../../values/documents.js';
import { hiddenTexts, maskSecrets } from '../../values/encryption/mask-secrets.js';
import type { ConfigValue } from '../../values/tree.js';
import type { ConfigSnapshot } from '../types.js';

type Content = Pick<EffectiveConfig, 'documents' | 'values'>;

/** Masks the values of a release that a viewer cannot see, whatever their keys. `visible` is the release as a viewer gets it, if known. */
export function withoutEncrypted(text: string, release: Content, visible: Content | undefined): string {
  return maskSecrets(text, hiddenTexts(valuesOf(release), visible ? valuesOf(visible) : []));
}

/** The decrypted values of a snapshot that was made from stored documents. */
export function secretsOf(snapshot: ConfigSnapshot): string[] {
  // A copy that a platform has sent does not tell its secrets from its other values.
  if (snapshot.masked === undefined) return snapshot.source === 'local-copy' ? hiddenTexts(valuesOf(snapshot), []) : [];
  try {
    return hiddenTexts(valuesOf(snapshot), valuesOf(snapshot.masked()));
  } catch {
    // Its key has been replaced by another of the same name.
    return hiddenTexts(valuesOf(snapshot), []);
  }
}

const valuesOf = ({ documents, values }: Content): ConfigValue => [
  values,
  ...Array.from(documents.values(), ({ value }) => value),
];
