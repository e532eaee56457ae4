import { ProblemError } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import type { Grant } from '@corral/serving';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import { SECRETS, type Secrets } from '../../core/security/secrets.js';
import type { StoredToken, StoredTokens } from '../../core/security/stored-tokens.js';
import { hashToken, makeToken } from '../../core/security/token-hash.js';
import type { IssuedToken, TokenInfo } from './responses.js';
import {
  type IssueTokenDto,
  type RotateTokenDto,
  type TokenGrantsDto,
  type TokenOperations,
  type TokenRef,
  TOKENS,
} from './tokens.table.js';

const DAY_MS = 86_400_000;
const WARNING_MS_MAX = 14 * DAY_MS;

/** Lists all tokens, and changes those that the cluster stores. */
@Injectable()
export class TokensService extends ApiService<TokenOperations> {
  protected readonly operations: Served<TokenOperations> = {
    list: async () => {
      await this.secrets.stored?.refresh();
      return { tokens: this.#list() };
    },
    issue: (request, served) => this.#issue(request, served),
    setGrants: async (request, served) => {
      const grants = await checkGrants(request);
      await this.#replace(request.name, served, (before) => [{ ...before, grants, hasExactNames: true }]);
    },
    rotate: (request, served) => this.#rotate(request, served),
    revoke: ({ name }, served) => this.#replace(name, served, () => []),
  };

  constructor(
    ensemble: Ensemble,
    @Inject(SECRETS) private readonly secrets: Secrets,
    metrics: PlatformMetrics,
  ) {
    super(TOKENS, ensemble);
    metrics.gauge(
      'tokens_expiring',
      'Tokens that expire soon.',
      () => this.#list().filter(({ state }) => state === 'expiring').length,
    );
  }

  get #stored(): StoredTokens {
    if (this.secrets.stored !== undefined) return this.secrets.stored;
    throw new ProblemError('conflict', 'this platform stores no tokens in the cluster; set platform.auth.storedTokens');
  }

  #list(): TokenInfo[] {
    const { file, stored } = this.secrets;
    const nowMs = this.ensemble.clock.wallClockMs();
    return [
      ...(stored?.tokens ?? []).map((token) => describeToken(token, 'cluster', nowMs)),
      ...(file?.entries ?? []).map((entry) => describeToken(entry, 'file', nowMs)),
    ].sort((a, b) => a.name.localeCompare(b.name));
  }

  async #issue(request: TokenRef & IssueTokenDto, served: ServedCall): Promise<IssuedToken> {
    const { expiresInMs, name } = request;
    const token = makeToken();
    const issued = {
      name,
      grants: await checkGrants(request),
      hasExactNames: true as const,
      ...this.#secretFields(token, expiresInMs, served),
    };
    await this.#stored.change((tokens) => {
      if (!this.#isInFile(name) && !tokens.some((each) => each.name === name)) return [...tokens, issued];
      throw new ProblemError('conflict', `the token "${name}" exists; rotate it, or choose another name`);
    }, served.signal);
    return { name, token, expiresAtMs: issued.expiresAtMs };
  }

  async #rotate(
    { expiresInMs, graceMs = DAY_MS, name }: TokenRef & RotateTokenDto,
    served: ServedCall,
  ): Promise<IssuedToken> {
    const token = makeToken();
    let expiresAtMs: number | undefined;
    await this.#replace(name, served, (before) => {
      const lifetimeMs = before.expiresAtMs === undefined ? undefined : before.expiresAtMs - before.issuedAtMs;
      const fields = this.#secretFields(token, expiresInMs ?? lifetimeMs, served);
      // Every earlier secret keeps its grace, so that a rotation whose answer was lost can be repeated.
      const replaced = [before, ...(before.replaced ?? [])]
        .map((each) => ({
          sha256: each.sha256,
          expiresAtMs: Math.min(each.expiresAtMs ?? Infinity, fields.issuedAtMs + graceMs),
        }))
        .filter((each) => each.expiresAtMs > fields.issuedAtMs);
      expiresAtMs = fields.expiresAtMs;
      return [{ ...before, ...fields, replaced }];
    });
    return { name, token, expiresAtMs };
  }

  #secretFields(
    token: string,
    lifetimeMs: number | undefined,
    { call }: ServedCall,
  ): Omit<StoredToken, 'grants' | 'name'> {
    const issuedAtMs = Math.floor(this.ensemble.clock.wallClockMs());
    return {
      sha256: hashToken(token).toString('hex'),
      issuedAtMs,
      issuedBy: call.caller.name,
      expiresAtMs: lifetimeMs === undefined ? undefined : issuedAtMs + lifetimeMs,
    };
  }

  async #replace(name: string, { signal }: ServedCall, replace: (before: StoredToken) => StoredToken[]): Promise<void> {
    await this.#stored.change((tokens) => {
      if (tokens.some((each) => each.name === name))
        return tokens.flatMap((each) => (each.name === name ? replace(each) : each));
      throw this.#isInFile(name)
        ? new ProblemError('conflict', `the token "${name}" is in the token file; change that file on every platform`)
        : new ProblemError('not-found', `there is no token "${name}"`);
    }, signal);
  }

  #isInFile(name: string): boolean {
    return this.secrets.file?.entries.some((entry) => entry.name === name) === true;
  }
}

/** Applies the rules of a token file. They are loaded late, because a platform without tokens needs no YAML parser. */
async function checkGrants({ grants, name }: TokenRef & TokenGrantsDto): Promise<Grant[]> {
  const { readGrant } = await import('../../core/security/token-file.js');
  return grants.map((grant, at) =>
    readGrant(
      Object.fromEntries(Object.entries(grant).filter(([, value]) => value !== undefined)),
      name,
      (sentence) => {
        throw invalidField(`grants.${at}`, sentence);
      },
    ),
  );
}

function describeToken(
  {
    expiresAtMs,
    grants,
    issuedAtMs,
    issuedBy,
    name,
    replaced = [],
  }: Omit<TokenInfo, 'source' | 'state'> & Pick<StoredToken, 'replaced'>,
  source: TokenInfo['source'],
  nowMs: number,
): TokenInfo {
  const endMs = expiresAtMs ?? Infinity;
  const warningMs = Math.min(WARNING_MS_MAX, (endMs - (issuedAtMs ?? 0)) / 3);
  const state = endMs <= nowMs ? 'expired' : endMs - nowMs <= warningMs ? 'expiring' : 'valid';
  const graceEndMs = Math.max(...replaced.map((each) => each.expiresAtMs));
  const earlierSecretUntilMs = graceEndMs > nowMs ? graceEndMs : undefined;
  return { name, source, grants, state, expiresAtMs, issuedAtMs, issuedBy, earlierSecretUntilMs };
}
