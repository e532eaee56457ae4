import type { EffectiveConfig } from '../documents.js';
import { leavesOf } from '../values/json-pointer.js';

/** Masking a shorter value would garble the message, and reveal it by where it is masked. */
const SECRET_LENGTH_MIN = 4;

type Content = Pick<EffectiveConfig, 'documents' | 'values'>;

/** Masks the values of a release that a viewer cannot see, whatever their keys. `visible` is the release as a viewer gets it, if known. */
export function withoutEncrypted(text: string, release: Content, visible: Content | undefined): string {
  const known = new Set(visible && textsOf(visible));
  const hidden = textsOf(release).filter((value) => !known.has(value));
  return maskSecrets(
    text,
    hidden.flatMap((value) => value.split('\n')),
  );
}

/** A program may quote a secret, and an excerpt of its output has single spaces. */
export function maskSecrets(text: string, secrets: readonly string[]): string {
  return secrets
    .flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1), secret.replaceAll(/\s+/g, ' ').trim()])
    .filter(({ length }) => length >= SECRET_LENGTH_MIN)
    .sort((a, b) => b.length - a.length)
    .reduce((masked, secret) => masked.replaceAll(secret, '***'), text);
}

function textsOf({ documents, values }: Content): string[] {
  const leaves = leavesOf([values, ...Array.from(documents.values(), ({ value }) => value)]);
  return [...leaves].flatMap(([, value]) => (typeof value === 'object' ? [] : String(value)));
}
