/**
 * A Spring `application.yml` has sections, divided by `---`, or by `#---` in a properties file. A section may apply to some profiles only.
 * Each section becomes a document.
 */
import { mergedValues, type SpringDocument, springDocuments } from '@corral/importers';
import type { DocumentKey } from '@corral/live-config';
import { NAME_PATTERN } from '@corral/live-config/internal';
import { basename } from 'node:path';
import { CommandFailedError } from '../../command.js';

const SPRING_FILE = /^(?:application|bootstrap)\b/u;
const IMPORT = 'corral config import spring takes such files';

export interface Section extends DocumentKey {
  readonly content: string;
}

/** Whether the document has come from a section of the file that is published under this key. */
export const isSectionOf = ({ name, profile }: DocumentKey, document: DocumentKey): boolean =>
  document.name.startsWith(`${name}.section-`) &&
  (profile === undefined ? !document.name.includes('-of-') : document.name.endsWith(`-of-${profile}`));

/**
 * Splits a Spring file into its sections. Returns `undefined` for any other file, and for one without sections.
 * @throws CommandFailedError if Corral would merge them differently
 */
export function springSections(
  content: string,
  file: string,
  key: DocumentKey,
  format: 'properties' | 'yaml' = 'yaml',
): Section[] | undefined {
  if (!/[\n\r][#!]?---/u.test(content.trimStart())) return undefined;
  const documents = springDocuments(format, content, file);
  const hasProfiles = documents.some(({ activation }) => activation !== undefined);
  // A properties file without profiles is not split, because it means the same either way.
  if (documents.length < 2 || !(hasProfiles || (format === 'yaml' && SPRING_FILE.test(basename(file)))))
    return undefined;
  if (hasProfiles && key.profile !== undefined)
    throw new CommandFailedError(`${file} names its own profiles; publish it without --profile`);
  checkMergesAlike(documents, file);
  const sections = documents.flatMap(({ activation = [key.profile], content: text }, index) => {
    // The number is padded, because documents are merged in the order of their names.
    const section = `${key.name}.section-${String(index + 1).padStart(3, '0')}${key.profile === undefined ? '' : `-of-${key.profile}`}`;
    return activation.map((profile) => ({
      name: index === 0 && profile === key.profile ? key.name : section,
      profile,
      content: text,
    }));
  });
  return documents[0]!.activation === undefined
    ? sections
    : [{ ...key, content: format === 'yaml' ? '{}\n' : '' }, ...sections];
}

/**
 * Throws if Corral would merge the sections differently. In Corral, a profile's value always wins over a general one, whereas in Spring the
 * later section wins.
 */
function checkMergesAlike(documents: readonly SpringDocument[], file: string): void {
  const ofProfiles = new Set<string>();
  for (const document of documents) {
    const expression = document.activation?.find((each) => each === 'default' || !NAME_PATTERN.test(each));
    if (expression !== undefined)
      throw new CommandFailedError(`${file} has a section for "${expression}", which is no plain profile; ${IMPORT}`);
    for (const name of mergedValues([document]).keys()) {
      if (document.activation !== undefined) ofProfiles.add(name);
      else if (ofProfiles.has(name))
        throw new CommandFailedError(`${file} sets ${name} for all profiles after it has set it for one; ${IMPORT}`);
    }
  }
}
