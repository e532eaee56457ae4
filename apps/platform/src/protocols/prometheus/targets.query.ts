import { FromCommas, MetadataParameter, NameField, PORT_NAME, TagsParameter, TextsField } from '@corral/api/internal';
import { limits } from '@corral/registry/internal';

const SERVICES_MAX = 100;

/** Which instances Prometheus scrapes. */
export class TargetsQuery {
  @FromCommas()
  @TextsField({
    description: 'Only these services, separated by commas. Default: all that the caller may read',
    optional: true,
    max: SERVICES_MAX,
    lengthMax: limits.textLengthMax,
  })
  readonly services?: readonly string[];

  @NameField(
    { description: 'Scrape the port of this name, and only instances that have it', optional: true },
    PORT_NAME,
  )
  readonly portName?: string;

  @TagsParameter()
  readonly tags?: readonly string[];

  @MetadataParameter()
  readonly metadata?: Readonly<Record<string, string>>;
}
