import { documentId } from '../names.js';
import type { ReleaseRequest } from '../store/types.js';
import type { DesiredScope, ScopePlan } from './types.js';

/** The release that carries out the plan of a scope. It fails with a `ConflictError` if the scope has changed since. */
export function plannedRelease(
  { documents, news = [], release, schemas, scope }: ScopePlan,
  desired: DesiredScope | undefined,
): ReleaseRequest {
  const wanted = new Map(desired?.documents.map((document) => [documentId(document), document]));
  return {
    scope,
    changes: [...new Set([...documents.map(documentId), ...news])].map((id) => {
      const [name = '', profile] = id.split('/').reverse();
      return wanted.get(id) ?? { name, profile, delete: true };
    }),
    schemas: Object.fromEntries(
      schemas.map(({ kind, name }) => [name, kind === 'removed' ? undefined : desired?.schemas?.[name]]),
    ),
    expectedRelease: release,
  };
}
