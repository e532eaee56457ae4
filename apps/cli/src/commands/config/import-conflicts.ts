import {
  describeView,
  effectiveValues,
  noteOn,
  notPreserved,
  type ParsedDocument,
  type Preserved,
  some,
} from '@corral/importers';
import { describeScope, differingNames, documentId, levelsOf } from '@corral/live-config/internal';
import type { StoredScopes } from './stored-scopes.js';

/**
 * Compares the imported values with those that result together with the documents that the namespace has already. Returns notes on
 * the values that these add. `otherNames` are the values that the source has besides those in `documents`.
 * @throws CommandFailedError if they would override imported values
 */
export async function checkExisting(
  scopes: StoredScopes,
  namespace: string,
  { documents, views }: Preserved,
  otherNames: readonly string[] = [],
): Promise<string[]> {
  const kept: ParsedDocument[] = [];
  for (const application of new Set(views.map((view) => view.application))) {
    const scope = { namespace, application };
    const replaced = new Set(documents.filter((document) => document.application === application).map(documentId));
    for (const each of (await scopes.read(scope)).documents) {
      if (replaced.has(documentId(each))) continue;
      const { encrypted, name, profile } = each;
      const stored = encrypted ? await scopes.store.revealDocument({ ...scope, name, profile }) : each;
      kept.push(...levelsOf([{ ...stored, encrypted: false }]).map((level) => ({ ...level, application })));
    }
  }
  if (kept.length === 0) return [];
  const differences: string[] = [];
  const added = new Set<string>();
  const inSource = new Set(otherNames);
  for (const view of views) {
    const [imported, together] = [effectiveValues(documents, view), effectiveValues([...documents, ...kept], view)];
    for (const name of imported.keys()) inSource.add(name);
    for (const name of differingNames(imported, together)) {
      if (imported.has(name)) differences.push(`${describeView(view)}: ${name} is overridden by an existing document`);
      else added.add(name);
    }
  }
  const names = kept.map(
    (document) => `${describeScope({ namespace, application: document.application })} ${documentId(document)}`,
  );
  if (differences.length > 0)
    throw notPreserved(
      differences,
      `Import into an empty namespace, or use "corral config delete" on the one among: ${some(names)}`,
    );
  const missing = [...added].filter((name) => !inSource.has(name));
  return noteOn(`existing documents (${some(names)}) stay, and add values that the source does not have`, missing);
}
