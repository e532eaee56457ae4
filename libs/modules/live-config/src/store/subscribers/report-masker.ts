import type { Ack } from '../../records/ack.js';
import type { ReleaseNumbers } from '../../records/acknowledgement.js';
import { clearDocument, decryptAhead, levelDocument, maskedLevel, storedDocument } from '../../records/levels.js';
import type { DocumentEntry } from '../../records/record.js';
import { BoundedCache } from '../../values/background/bounded-cache.js';
import { hasEncryptedValues } from '../../values/encryption/encrypted-document.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { hiddenTexts, maskSecrets } from '../../values/encryption/mask-secrets.js';
import { IntegrityError, KeyMissingError } from '../../values/errors.js';
import { describeScope, type Scope } from '../../values/names.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';

const CACHE_BYTES_MAX = 4 * 1024 * 1024;

/** The documents of an application or of the defaults. */
export interface ScopeDocuments {
  readonly scope: Scope;
  readonly documents: readonly DocumentEntry[];
}

/** Removes secrets from what subscribers report. Clients over HTTP and gRPC, and libraries of earlier releases, do not do that themselves. */
export class ReportMasker {
  readonly #reader: ScopeReader;
  readonly #keys: KeyRing | undefined;
  /** By scope and release: a whole fleet rejects the same one, and a rollout reads the rejections in every round. */
  readonly #secrets = new BoundedCache<readonly string[]>(CACHE_BYTES_MAX);

  constructor(reader: ScopeReader, keys: KeyRing | undefined) {
    this.#reader = reader;
    this.#keys = keys;
  }

  /** Masks the secrets of these releases of an application and its defaults, and those of candidates that were not released. */
  async mask(
    text: string,
    {
      scope,
      releases,
      candidates = [],
    }: { scope: Scope; releases: readonly ReleaseNumbers[]; candidates?: readonly ScopeDocuments[] },
    signal?: AbortSignal,
  ): Promise<string> {
    if (this.#keys === undefined) return text;
    const secrets = await Promise.all([
      ...[...new Set(releases.map(({ release }) => release))].map((each) => this.#ofRelease(scope, each, signal)),
      ...[...new Set(releases.map(({ defaultsRelease }) => defaultsRelease))].map((each) =>
        this.#ofRelease({ namespace: scope.namespace }, each, signal),
      ),
      ...candidates.map(async (each) => (await this.#ofDocuments(each, signal)).flatMap((found) => found ?? [])),
    ]);
    return maskSecrets(text, secrets.flat());
  }

  async maskAck(scope: Scope, ack: Ack, signal?: AbortSignal): Promise<Ack> {
    const { failed } = ack;
    // Other programs may write an acknowledgement.
    if (typeof failed?.error !== 'string') return ack;
    const mask = (text: string): Promise<string> => this.mask(text, { scope, releases: [failed, ack] }, signal);
    const error = await mask(failed.error);
    // The names may have been read from the text, so they can hold a secret as well.
    const names = failed.waitingKeys && { waitingKeys: await Promise.all(failed.waitingKeys.map(mask)) };
    return { ...ack, failed: { ...failed, error, ...names } };
  }

  async #ofRelease(scope: Scope, release: number, signal: AbortSignal | undefined): Promise<readonly string[]> {
    if (!Number.isSafeInteger(release) || release <= 0) return [];
    const key = `${describeScope(scope)} ${release}`;
    const known = this.#secrets.get(key);
    if (known !== undefined) return known;
    // A follower that lags behind a release lags behind its rejections too.
    const record = await this.#reader.intactRecord(scope, release, signal);
    if (record === undefined) return [];
    const found = await this.#ofDocuments({ scope, documents: record.documents }, signal);
    const secrets = found.flatMap((each) => each ?? []);
    const sizeBytes = secrets.reduce((sum, { length }) => sum + length, key.length + 100);
    if (!found.includes(undefined)) this.#secrets.set(key, secrets, sizeBytes);
    return secrets;
  }

  /** `undefined` for a document that is damaged, or whose key is missing. */
  async #ofDocuments(
    { documents, scope }: ScopeDocuments,
    signal: AbortSignal | undefined,
  ): Promise<(string[] | undefined)[]> {
    const found: (string[] | undefined)[] = [];
    for (const entry of documents) {
      try {
        const stored = storedDocument(entry, await this.#reader.content(scope, entry.content, {}, signal));
        if (!hasEncryptedValues(stored.content)) continue;
        const [document = stored] = await decryptAhead([stored], scope, this.#keys);
        const { value } = levelDocument(clearDocument(document, scope, this.#keys));
        found.push(hiddenTexts(value, maskedLevel(document, scope, this.#keys).value));
      } catch (error) {
        if (!(error instanceof IntegrityError || error instanceof KeyMissingError)) throw error;
        found.push(undefined);
      }
    }
    return found;
  }
}
