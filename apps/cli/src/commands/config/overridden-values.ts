import type { ConfigApi } from '@corral/api';
import type { DocumentKey } from '@corral/live-config';
import { checkScope, documentId, overridesDocument, parseContent, propertiesOf } from '@corral/live-config/internal';

/** A value that a later document or a profile has too does not reach the subscribers that see that one. */
export async function warnIfOverridden(
  store: ConfigApi,
  scope: string,
  key: DocumentKey,
  names: readonly string[],
): Promise<void> {
  const { documents } = await store.documents(checkScope(scope));
  for (const { encrypted, format, name, profile } of documents) {
    if (!overridesDocument({ name, profile }, key) || encrypted || format === 'text') continue;
    const { content } = await store.document({ ...checkScope(scope), name, profile });
    const properties = new Map(propertiesOf(parseContent(format, content, name)));
    for (const overridden of names.filter((each) => properties.has(each))) {
      console.error(
        `corral: the document ${documentId({ name, profile })} overrides ${overridden}; to change its value, add --document ${name}${profile === key.profile ? '' : ` --profile ${profile}`}`,
      );
    }
  }
}
