import type { ConfigApi } from '@corral/api';
import type { DocumentKey } from '@corral/live-config';
import {
  checkScope,
  overridesDocument,
  overrideWarning,
  parseContent,
  propertiesOf,
} from '@corral/live-config/internal';

/** A value that a later document or a profile has too does not reach the subscribers that see that one. Returns the warnings. */
export async function warnIfOverridden(
  store: ConfigApi,
  scope: string,
  key: DocumentKey,
  names: readonly string[],
): Promise<string[]> {
  const warnings: string[] = [];
  const { documents } = await store.documents(checkScope(scope));
  for (const { encrypted, format, name, profile } of documents) {
    if (!overridesDocument({ name, profile }, key) || encrypted || format === 'text') continue;
    const { content } = await store.document({ ...checkScope(scope), name, profile });
    const properties = new Map(propertiesOf(parseContent(format, content, name)));
    for (const overridden of names.filter((each) => properties.has(each))) {
      const warning = overrideWarning({ name, profile }, overridden);
      warnings.push(warning);
      console.error(
        `corral: ${warning}; to change its value, add --document ${name}${profile === key.profile ? '' : ` --profile ${profile}`}`,
      );
    }
  }
  return warnings;
}
