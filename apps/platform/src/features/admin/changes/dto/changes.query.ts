import { FromDigits, IntegerField } from '@corral/api/internal';

const LIMIT_MAX = 100;

/** How much of the recent past is asked for. */
export class ChangesQuery {
  @FromDigits()
  @IntegerField({
    description: 'Maximum number of results. Default: 20',
    optional: true,
    min: 1,
    max: LIMIT_MAX,
    example: 20,
  })
  readonly limit?: number;
}
