import { FromDigits, IntegerField, MustBe, TextField } from '@corral/api/internal';

export const SESSION_ID = /^0x[0-9a-f]{1,16}$/;
export const SESSION_ID_RULE = 'must be the id of a session, such as 0x10000abcd0000';

/** Names a part of the sessions. */
export class SessionsQuery {
  @MustBe((value) => typeof value === 'string' && SESSION_ID.test(value), SESSION_ID_RULE)
  @TextField({
    description: 'Only sessions after this id',
    optional: true,
    min: 3,
    max: 18,
    example: '0x10000abcd0000',
  })
  readonly after?: string;

  @FromDigits()
  @IntegerField({
    description: 'Maximum number of results. Default: 100',
    optional: true,
    min: 1,
    max: 1_000,
    example: 100,
  })
  readonly limit?: number;
}
