import {
  ChoiceField,
  everything,
  type Feature,
  IntegerField,
  NAME,
  type Nothing,
  type Operation,
  PartsField,
  TextField,
} from '@corral/api/internal';
import { type Role, ROLES } from '@corral/serving';
import type { IssuedToken, TokenList } from './responses.js';

const DURATION_MS_MAX = 99_999 * 86_400_000;
const SCOPE = { optional: true, min: 1, max: 257 };

export class GrantDto {
  @ChoiceField({ description: 'What the grant permits', choices: ROLES })
  readonly role!: Role;

  @TextField({
    description: 'A namespace, one application as namespace/application, or * for all',
    example: 'shop/pricing',
    ...SCOPE,
  })
  readonly namespace?: string;

  @TextField({ description: 'The only section of keys that an editor may change', ...SCOPE })
  readonly section?: string;

  @TextField({ description: 'A service, a prefix such as shop-, or * for all', ...SCOPE })
  readonly services?: string;

  @TextField({ description: 'Like services, but only for their lanes', ...SCOPE })
  readonly lanes?: string;

  @TextField({ description: 'A lock, semaphore or election, a prefix such as pricing., or * for all', ...SCOPE })
  readonly locks?: string;

  @TextField({ description: 'A failover group, a prefix such as shop-, or * for all', ...SCOPE })
  readonly failover?: string;

  @TextField({ description: 'A shard group, a prefix such as shop-, or * for all', ...SCOPE })
  readonly sharding?: string;
}

export class TokenGrantsDto {
  @PartsField(() => GrantDto, { description: 'What the token may do', min: 1, max: 100 })
  readonly grants!: readonly GrantDto[];
}

export class IssueTokenDto extends TokenGrantsDto {
  @IntegerField({ description: 'Its lifetime. Default: unlimited', optional: true, min: 1, max: DURATION_MS_MAX })
  readonly expiresInMs?: number;
}

export class RotateTokenDto {
  @IntegerField({
    description: 'How long earlier secrets keep working at most. Default: one day',
    optional: true,
    min: 0,
    max: DURATION_MS_MAX,
  })
  readonly graceMs?: number;

  @IntegerField({
    description: 'The lifetime of the new secret. Default: that of the previous one',
    optional: true,
    min: 1,
    max: DURATION_MS_MAX,
  })
  readonly expiresInMs?: number;
}

export interface TokenRef {
  readonly name: string;
}

export interface TokenOperations {
  readonly list: Operation<Nothing, TokenList>;
  readonly issue: Operation<TokenRef & IssueTokenDto, IssuedToken>;
  readonly setGrants: Operation<TokenRef & TokenGrantsDto, void>;
  readonly rotate: Operation<TokenRef & RotateTokenDto, IssuedToken>;
  readonly revoke: Operation<TokenRef, void>;
}

/** A caller that may issue tokens can give itself any role. */
const FOR_ADMINS = { role: 'admin', on: everything } as const;

/** Each change has the token's name in its path, so that the audit log records it. */
export const TOKENS: Feature<TokenOperations> = {
  name: 'tokens',
  tag: 'operation',
  names: { name: NAME },
  operations: {
    list: {
      id: 'listTokens',
      summary: 'List the tokens, without their secrets',
      http: 'GET /v1/tokens',
      ...FOR_ADMINS,
    },
    issue: {
      id: 'issueToken',
      summary: 'Create a token that every platform accepts; 409 if the name is taken',
      http: 'POST /v1/tokens/{name}',
      status: 201,
      input: IssueTokenDto,
      ...FOR_ADMINS,
    },
    setGrants: {
      id: 'setTokenGrants',
      summary: 'Replace the grants of a token, and keep its secret',
      http: 'PUT /v1/tokens/{name}/grants',
      status: 204,
      input: TokenGrantsDto,
      effect: 'idempotent',
      ...FOR_ADMINS,
    },
    rotate: {
      id: 'rotateToken',
      summary: 'Give a token a new secret; the old one works for a grace period',
      http: 'POST /v1/tokens/{name}/rotate',
      input: RotateTokenDto,
      ...FOR_ADMINS,
    },
    revoke: {
      id: 'revokeToken',
      summary: 'Revoke a token at every platform, and end its streams',
      http: 'DELETE /v1/tokens/{name}',
      status: 204,
      ...FOR_ADMINS,
    },
  },
};
