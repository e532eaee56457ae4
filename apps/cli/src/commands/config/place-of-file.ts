import type { DocumentKey } from '@corral/live-config';
import { documentId, SHARED_DOCUMENT } from '@corral/live-config/internal';
import { parse } from 'node:path';
import { UsageError } from '../../command.js';
import { documentInFolder } from './as-code/read-folder.js';
import { keyOf } from './document-options.js';

type PlaceFlags = Readonly<Record<'document' | 'profile', string | undefined>>;

/**
 * Returns the document for which a file is encrypted. `publish` makes any file the document `main`, whereas `apply` goes by its path. The
 * secrets are overwritten and cannot be read at another place, so the author must choose where the two differ. @throws UsageError
 */
export function placeOfFile(file: string, scope: string, { document, profile }: PlaceFlags): DocumentKey {
  if (document !== undefined) return keyOf(document, profile);
  const application = scope.split('/')[1];
  const isShared = parse(file).name === SHARED_DOCUMENT;
  if (isShared && application !== undefined)
    throw new UsageError(`${file} has the shared values of a namespace, so name the namespace without ${application}`);
  const inFolder = documentInFolder(file, application);
  // Shared values have a reserved name, and the folder of the defaults exists only for `apply`.
  if (isShared || (application === undefined && inFolder !== undefined))
    return { name: parse(file).name, profile: profile ?? inFolder?.profile };
  const published = documentId({ name: 'main', profile });
  if (inFolder === undefined || documentId(inFolder) === published) return { name: 'main', profile };
  throw new UsageError(
    `say where ${file} will be released: --document ${documentId(inFolder)} for "corral config apply", or --document ${published} for "corral config publish"`,
  );
}
