import { type ConfigApi, isProblem } from '@corral/api';
import { isLooseScope, parseAsTexts } from '@corral/consul';
import { type PresentDocument, PresentScope } from '@corral/importers';
import type { DocumentKey, Scope } from '@corral/live-config';
import {
  describeScope,
  ENCRYPT_MARK,
  hasEncryptedValues,
  levelsOf,
  type StoredDocument,
} from '@corral/live-config/internal';
import type { StoredScopes } from './stored-scopes.js';

/** Reads what the scopes have before an import of Consul's keys. Each scope is read once. */
export class PresentScopes {
  /** The release that each scope had when it was read, by the scope's name. */
  readonly releases = new Map<string, number>();
  readonly #scopes = new Map<string, PresentScope>();

  constructor(private readonly stored: StoredScopes) {}

  async read(scope: Scope): Promise<PresentScope> {
    const name = describeScope(scope);
    if (!this.#scopes.has(name)) this.#scopes.set(name, await this.#load(scope));
    return this.#scopes.get(name)!;
  }

  async #load(scope: Scope): Promise<PresentScope> {
    const { store } = this.stored;
    const { documents: stored, release, schemas } = await this.stored.read(scope);
    this.releases.set(describeScope(scope), release);
    const documents: PresentDocument[] = [];
    for (const each of stored)
      documents.push(await readDocument(store, { ...scope, name: each.name, profile: each.profile }, each));
    const inherits = scope.application !== undefined && !isLooseScope(scope);
    const defaults = inherits ? await this.read({ namespace: scope.namespace }) : undefined;
    return new PresentScope(scope, documents, new Map(Object.entries(schemas)), defaults);
  }
}

async function readDocument(
  store: ConfigApi,
  key: DocumentKey & Scope,
  stored: StoredDocument,
): Promise<PresentDocument> {
  const revealed = hasEncryptedValues(stored.content) ? await reveal(store, key, stored) : stored;
  const clear =
    revealed === stored || stored.encrypted ? revealed.content : revealed.content.replaceAll(ENCRYPT_MARK, '');
  const level = levelsOf([{ ...stored, content: clear, encrypted: false }])[0]!;
  return {
    ...level,
    value: await parseAsTexts(level),
    typed: level.value,
    editable: stored.encrypted ? clear : stored.content,
    isEncrypted: stored.encrypted,
    stored: stored.content,
    revealed: revealed.content,
  };
}

/** Without a key ring, encrypted values keep their ciphertext, because an import that leaves them alone needs none. */
async function reveal(store: ConfigApi, key: DocumentKey & Scope, stored: StoredDocument): Promise<StoredDocument> {
  try {
    return await store.revealDocument(key);
  } catch (error) {
    if (stored.encrypted || !isProblem(error, 'key-missing')) throw error;
    return stored;
  }
}
