/** The fields by which requests select instances. */
import { allOf, Converted, FromCommas, MustBe, TagsField, TextsField } from '@corral/api/internal';
import { limits } from '@corral/registry/internal';

/** `tags=a,b` in a query. */
export function TagsParameter(): PropertyDecorator {
  return allOf(FromCommas(), TagsField('Only instances with all of these tags, separated by commas'));
}

/** `metadata=key:value` in a query. A value may contain commas, so the parameter is repeated instead. */
export function MetadataParameter(): PropertyDecorator {
  const { metadataEntriesMax: max, metadataKeyLengthMax, metadataValueLengthMax } = limits;
  const description = 'Only instances with this metadata entry, as key:value; repeat it for several';
  const entry = new RegExp(`^[^:]{1,${metadataKeyLengthMax}}:.{0,${metadataValueLengthMax}}$`, 'su');
  return allOf(
    Converted({ fromText: (value) => (typeof value === 'string' ? [value] : value) }),
    TextsField({ description, optional: true, max, lengthMax: metadataKeyLengthMax + 1 + metadataValueLengthMax }),
    MustBe((entries) => (entries as string[]).every((text) => entry.test(text)), 'must be key:value'),
    MustBe((entries) => {
      const texts = entries as string[];
      return Object.keys(metadataOf(texts)).length === texts.length;
    }, 'must name each key once'),
  );
}

/** A query with its `metadata` parameters as a map. */
export function filterOfQuery<Query extends { readonly metadata?: readonly string[] }>(
  query: Query,
): Omit<Query, 'metadata'> & { readonly metadata?: Readonly<Record<string, string>> } {
  const { metadata } = query;
  return metadata === undefined ? (query as Omit<Query, 'metadata'>) : { ...query, metadata: metadataOf(metadata) };
}

function metadataOf(entries: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    entries.map((text) => [text.slice(0, text.indexOf(':')), text.slice(text.indexOf(':') + 1)]),
  );
}
