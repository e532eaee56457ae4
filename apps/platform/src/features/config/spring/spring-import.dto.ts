import { FlagField, NameField, NamesField, TextField } from '@corral/api/internal';

const APPLICATIONS_MAX = 1000;

/** What is taken over from Spring's layout; everything, when nothing is said. */
export class SpringImportDto {
  @NamesField({ description: 'Only these applications', optional: true, max: APPLICATIONS_MAX, example: ['cart'] })
  readonly applications?: string[];

  @FlagField({
    description: 'With applications: also import the shared context, which is otherwise always imported',
    optional: true,
  })
  readonly defaults?: boolean;

  @NameField({ description: 'Name of the imported documents. Default: spring', optional: true })
  readonly document?: string;

  @TextField({
    description: 'Author, recorded in addition to the token name',
    optional: true,
    min: 1,
    max: 256,
    example: 'ada',
  })
  readonly author?: string;

  @TextField({ description: 'Reason', optional: true, max: 2048 })
  readonly comment?: string;
}
