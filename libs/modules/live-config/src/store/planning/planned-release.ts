import type { DesiredScope, ScopePlan } from '../../plan/types.js';
import type { ReleaseRequest } from '../../records/types.js';
import { documentId } from '../../values/names.js';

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
