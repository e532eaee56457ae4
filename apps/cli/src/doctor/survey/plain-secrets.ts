import type { Client } from '@corral/client';
import { ConfigStore } from '@corral/live-config';
import { describeScope, documentId, unmarkedSecretsOf } from '@corral/live-config/internal';
import type { Facts } from '../facts.js';

/** Finds the values of the current releases that would be encrypted if they were published now. */
export async function readPlainSecrets(client: Client, root: string): Promise<Facts['plainSecrets']> {
  const store = new ConfigStore(client, { root });
  const found: Facts['plainSecrets'][number][] = [];
  for (const scope of await store.listScopes()) {
    const keys: string[] = [];
    // Credentials may read only some of the scopes.
    for (const key of await store.listDocuments(scope).catch(() => [])) {
      const document = await store.getDocument(scope, key, { decrypt: false });
      keys.push(...unmarkedSecretsOf(document).map(({ pointer }) => documentId(key) + pointer));
    }
    if (keys.length > 0) found.push({ scope: describeScope(scope), keys });
  }
  return found;
}
