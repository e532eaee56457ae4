import type { ConfigApi } from '@corral/api';
import { readRelease } from '@corral/api/internal';
import type { Scope } from '@corral/live-config';
import type { StoredDocument } from '@corral/live-config/internal';

/** Reads the documents of the release in force as they are stored, and its schemas. All belong to one release. */
export async function readScope(
  store: ConfigApi,
  scope: Scope,
): Promise<{ release: number; documents: StoredDocument[]; schemas: Map<string, unknown> }> {
  const { documents, release } = await readRelease(store, scope);
  const schemas = new Map<string, unknown>();
  for (const name of release === 0 ? [] : (await store.release({ ...scope, release })).schemas)
    schemas.set(name, await store.schema({ ...scope, name }));
  return { release, documents, schemas };
}
