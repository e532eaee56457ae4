import type { ConfigApi } from '@corral/api';
import type { DocumentKey } from '@corral/live-config';
import { checkScope, parseContent, propertiesOf } from '@corral/live-config/internal';

/** The documents of one profile merge in the order of their names, so a value that a later one has too reaches no subscriber. */
export async function warnIfOverridden(
  store: ConfigApi,
  scope: string,
  key: DocumentKey,
  names: readonly string[],
): Promise<void> {
  const { documents } = await store.documents(checkScope(scope));
  for (const { encrypted, format, name, profile } of documents) {
    if (profile !== key.profile || name <= key.name || encrypted || format === 'text') continue;
    const { content } = await store.document({ ...checkScope(scope), ...key, name });
    const properties = new Map(propertiesOf(parseContent(format, content, name)));
    for (const overridden of names.filter((each) => properties.has(each))) {
      console.error(
        `corral: the document ${name} overrides ${overridden}; to change its value, add --document ${name}`,
      );
    }
  }
}
