import { limits } from '@corral/live-config/internal';
import { IntegerField, NameField, NamesField, TextField } from '../../../core/input/fields.js';

export class RevealValueDto {
  @TextField({
    description: 'Dotted path in the effective configuration',
    min: 1,
    max: 512,
    example: 'database.password',
  })
  readonly path!: string;

  @NamesField({ description: 'Profiles; the last one wins', optional: true, max: limits.profilesMax })
  readonly profiles?: string[];
}

export class RevealDocumentDto {
  @NameField({ description: 'The document of this profile', optional: true })
  readonly profile?: string;

  @IntegerField({
    description: 'Release number. Default: the current release',
    optional: true,
    min: 1,
    max: 1_000_000_000,
  })
  readonly release?: number;
}
