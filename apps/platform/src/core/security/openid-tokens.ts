import { ProblemError } from '@corral/api';
import type { Login } from '@corral/live-config/internal';
import { describeError, type Logger } from '@corral/primitives';
import type { Caller } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import {
  createLocalJWKSet,
  decodeJwt,
  errors,
  type JSONWebKeySet,
  type JWTPayload,
  jwtVerify,
  type JWTVerifyGetKey,
} from 'jose';
import { isDeepStrictEqual } from 'node:util';
import { type KeySource, keySourceOf } from './key-sources.js';
import type { GrantsByName, Issuer } from './token-file-issuers.js';
import { hashToken } from './token-hash.js';

/** Signatures with a public key. Those with a shared secret would let everyone who can verify a token make one. */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'];
/** A provider's clock may differ by this much. */
const CLOCK_TOLERANCE_S = 5;
const TOKENS_MAX = 10_000;
const MISSING_GROUPS_REMEDY = 'add the claim to the ID token, or the audience to the access token';
const SHAPE = /^[\w-]+\.[\w-]+\.[\w-]+$/;

/** The provider that the settings name. */
export type MainIssuer = Pick<Issuer, 'issuer' | 'audience' | 'groupsClaim'>;

/** What the token file says at the moment. */
export interface IssuerSource {
  readonly groups: GrantsByName;
  readonly issuers: readonly Issuer[];
}

interface Verified extends Caller {
  readonly expiresAtMs: number;
}

/** All callers whose tokens one key has signed share this object. */
interface UsedKey {
  isWithdrawn: boolean;
}

interface TrustedKeys {
  readonly keys: IssuerKeys;
  readonly used: Map<string | undefined, UsedKey>;
}

/** Why a caller was accepted. It is kept so that a change of the file or the keys ends only the callers that it affects. */
interface Proof {
  readonly claims: JWTPayload;
  readonly trustId: string;
  readonly key: UsedKey;
  /** The last review that the caller has passed. */
  reviewCount?: number;
}

/** Tokens must be verified again when any of these settings changes. */
const trustIdOf = ({ audience, issuer, keysFile, kubernetesCredentials }: Issuer): string =>
  JSON.stringify([issuer, audience, keysFile, kubernetesCredentials]);

/** Knows the callers whose tokens (JWT) an OpenID provider has signed. A token is verified once, and then known until it expires. */
export class OpenIdTokens {
  readonly #source: IssuerSource;
  readonly #main: MainIssuer | undefined;
  readonly #logger: Logger;
  readonly #clock: HostClock;
  readonly #verified = new Map<string, Verified>();
  readonly #proofs = new WeakMap<Caller, Proof>();
  #reviewCount = 0;
  #keysChanged: () => void = () => undefined;
  /** They outlive changes of the token file, so that cached keys still serve while a provider is down. */
  readonly #keys = new Map<string, TrustedKeys>();

  constructor(source: IssuerSource, main: MainIssuer | undefined, logger: Logger, clock: HostClock) {
    this.#clock = clock;
    this.#source = source;
    this.#main = main;
    this.#logger = logger;
  }

  /** The caller of a token that `verify` has accepted. */
  find(token: string): Caller | undefined {
    const key = keyOf(token);
    const caller = this.#verified.get(key);
    if (caller === undefined || this.isCurrent(caller)) return caller;
    this.#verified.delete(key);
    return undefined;
  }

  /** Returns what the token file grants now to the groups that a user had at an earlier sign-in. */
  findByLogin(name: string, login: Login): Caller | undefined {
    const issuer = this.#issuers.find((each) => each.issuer === login.issuer);
    return issuer && { name, login, grants: grantsOf(login, issuer) };
  }

  /** Verifies a token, after which `find` knows its caller if it is valid. `undefined`: there is nothing to verify. Rejects if its provider is unavailable. */
  verify(token: string): Promise<void> | undefined {
    return SHAPE.test(token) && this.find(token) === undefined ? this.#verify(token) : undefined;
  }

  /** Whether the caller's token has not expired, its key is still published, and the token file grants it what it did. */
  isCurrent(caller: Caller): boolean {
    const proof = this.#proofs.get(caller);
    if (proof === undefined || (caller as Verified).expiresAtMs <= this.#clock.wallClockMs()) return false;
    if (proof.reviewCount === this.#reviewCount) return true;
    const issuer = this.#issuers.find((each) => trustIdOf(each) === proof.trustId);
    const isSame =
      issuer !== undefined &&
      !proof.key.isWithdrawn &&
      isDeepStrictEqual(callerOf(proof.claims, issuer, false).grants, caller.grants);
    if (isSame) proof.reviewCount = this.#reviewCount;
    else this.#proofs.delete(caller);
    return isSame;
  }

  /** The token file has changed, so each caller is compared with it again. */
  review(): void {
    this.#reviewCount += 1;
    const trustIds = this.#issuers.map(trustIdOf);
    for (const [trustId, { keys, used }] of this.#keys) {
      if (trustIds.includes(trustId)) continue;
      keys.close();
      for (const key of used.values()) key.isWithdrawn = true;
      this.#keys.delete(trustId);
    }
  }

  onKeysChanged(listener: () => void): void {
    this.#keysChanged = listener;
  }

  close(): void {
    for (const { keys } of this.#keys.values()) keys.close();
  }

  async #verify(token: string): Promise<void> {
    let name: string | undefined;
    try {
      // The unverified claim only selects among the configured providers.
      const { iss } = decodeJwt(token);
      const issuer = this.#issuerNamed(iss);
      name = issuer.issuer;
      const rules = {
        algorithms: ALGORITHMS,
        audience: issuer.audience,
        clockTolerance: CLOCK_TOLERANCE_S,
        currentDate: new Date(this.#clock.wallClockMs()),
        issuer: name,
      };
      const { keys, used } = this.#keysOf(issuer);
      const { payload, protectedHeader } = await jwtVerify(token, keys.find, {
        ...rules,
        requiredClaims: ['exp', 'sub'],
      });
      // The token file may have changed meanwhile.
      const caller: Verified = {
        ...callerOf(payload, this.#issuerNamed(iss), name !== this.#main?.issuer),
        expiresAtMs: ((payload.exp ?? 0) + CLOCK_TOLERANCE_S) * 1000,
      };
      if (caller.grants.length === 0 && issuer.groups.size > 0 && claimAt(payload, issuer.groupsClaim) === undefined) {
        const fields = { issuer: name, claim: issuer.groupsClaim, remedy: MISSING_GROUPS_REMEDY };
        this.#logger('warn', 'found no groups in token of OpenID provider', fields);
      }
      const key = used.get(protectedHeader.kid) ?? { isWithdrawn: false };
      used.set(protectedHeader.kid, key);
      this.#proofs.set(caller, { claims: payload, trustId: trustIdOf(issuer), key });
      this.#verified.set(keyOf(token), caller);
      for (const oldest of this.#verified.keys()) {
        if (this.#verified.size <= TOKENS_MAX) break;
        this.#verified.delete(oldest);
      }
    } catch (error) {
      if (error instanceof ProblemError) {
        this.#logger('warn', 'failed to get keys of OpenID provider', { issuer: name, cause: String(error.cause) });
        throw error;
      }
      this.#logger('info', 'rejected token of OpenID provider', { issuer: name, cause: String(error) });
    }
  }

  get #issuers(): Issuer[] {
    const main = this.#main === undefined ? [] : [{ ...this.#main, groups: this.#source.groups }];
    return [...main, ...this.#source.issuers];
  }

  #issuerNamed(name: string | undefined): Issuer {
    const found = this.#issuers.find(({ issuer }) => issuer === name);
    if (found === undefined) throw new Error('its issuer is not configured');
    return found;
  }

  #keysOf(issuer: Issuer): TrustedKeys {
    const known = this.#keys.get(trustIdOf(issuer));
    if (known !== undefined) return known;
    const used: TrustedKeys['used'] = new Map();
    const keys = new IssuerKeys(keySourceOf(issuer), this.#clock, this.#logger, (keyIds) => {
      for (const [keyId, key] of used) {
        // A token that names no key may have been signed by any of them.
        key.isWithdrawn = keyId === undefined || keyIds.includes(keyId);
        if (key.isWithdrawn) used.delete(keyId);
      }
      this.#reviewCount += 1;
      this.#keysChanged();
    });
    this.#keys.set(trustIdOf(issuer), { keys, used });
    return { keys, used };
  }
}

function keyOf(token: string): string {
  return hashToken(token).toString('base64');
}

/** An unknown key makes the keys be fetched again, at most so often. */
const FETCH_PAUSE_MS = 1_000;

/** Holds the signing keys of one issuer. The last good ones stay in effect for as long as no newer ones can be fetched. */
export class IssuerKeys {
  #find: JWTVerifyGetKey | undefined;
  #keys: JSONWebKeySet['keys'] = [];
  #fetching: Promise<void> | undefined;
  #fetchedAtMs = -Infinity;
  /** Why the last fetch has failed, if it has. */
  #failure: unknown;
  readonly close: () => void;

  /** `onWithdrawn` gets the ids of the keys that the issuer no longer publishes. */
  constructor(
    private readonly source: KeySource,
    private readonly clock: HostClock,
    private readonly logger: Logger,
    private readonly onWithdrawn: (keyIds: readonly (string | undefined)[]) => void,
  ) {
    this.close = clock.background.every(source.refreshMs, () => void this.#refresh());
  }

  /** Finds the key that signed a token. @throws ProblemError if the issuer cannot be asked, which says nothing about the token */
  readonly find: JWTVerifyGetKey = async (header, token) => {
    // Reading a file costs little, and a token without a key id would otherwise be checked against the key before a rotation.
    if (!this.source.isRemote) await this.#refresh();
    try {
      if (this.#find !== undefined) return await this.#find(header, token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
    }
    await this.#refresh();
    if (this.#failure === undefined) return this.#find!(header, token);
    const detail = `the token cannot be verified now: the keys of ${this.source.issuer} are unavailable`;
    throw new ProblemError('provider-unavailable', detail, { cause: this.#failure, headers: { 'Retry-After': '1' } });
  };

  #refresh(): Promise<void> {
    return (this.#fetching ??= this.#fetch().finally(() => (this.#fetching = undefined)));
  }

  async #fetch(): Promise<void> {
    // A token waits for the pause instead of being rejected, because its key may have been published during it.
    const pauseMs = this.source.isRemote ? this.#fetchedAtMs + FETCH_PAUSE_MS - this.clock.nowMs() : 0;
    if (pauseMs > 0) await this.clock.background.sleep(pauseMs);
    this.#fetchedAtMs = this.clock.nowMs();
    try {
      const keySet = await this.source.fetch();
      this.#find = createLocalJWKSet(keySet);
      const published = new Set(keySet.keys.map(identityOf));
      const withdrawn = this.#keys.filter((key) => !published.has(identityOf(key)));
      this.#keys = keySet.keys;
      this.#failure = undefined;
      if (withdrawn.length > 0) this.onWithdrawn(withdrawn.map(({ kid }) => kid));
    } catch (error) {
      if (this.#failure === undefined && this.#find !== undefined) {
        this.logger('warn', 'failed to refresh the keys of an issuer; the known ones stay', {
          issuer: this.source.issuer,
          cause: describeError(error),
        });
      }
      this.#failure = error;
    }
  }
}

const identityOf = ({ kid, n, x, y }: JSONWebKeySet['keys'][number]): string => JSON.stringify([kid, n, x, y]);

// From the claims of a verified token to a caller.

/** Where Keycloak, Entra and others put a name for people, the most specific first. */
const NAME_CLAIMS = ['preferred_username', 'upn', 'email'];
const READABLE = /^[^\p{C}]{1,128}$/u;

/** `isQualified`: subjects are unique only within their provider, so those of further providers carry it in their name. */
function callerOf(claims: JWTPayload, issuer: Issuer, isQualified: boolean): Caller {
  const subject = claims.sub ?? '';
  const groups = [claimAt(claims, issuer.groupsClaim)].flat().filter((group) => typeof group === 'string');
  const names = [...NAME_CLAIMS.map((claim) => claims[claim]), subject];
  // Only the groups that grant something are kept, because a user may have hundreds.
  const login = { issuer: issuer.issuer, subject, groups: groups.filter((group) => issuer.groups.has(group)) };
  return {
    name: isQualified ? `${issuer.issuer}#${subject}` : subject,
    displayName: names.find((name): name is string => typeof name === 'string' && READABLE.test(name)),
    grants: grantsOf(login, issuer),
    login,
  };
}

function grantsOf({ groups, subject }: Login, issuer: Issuer): Caller['grants'] {
  return [...(issuer.subjects?.get(subject) ?? []), ...groups.flatMap((group) => issuer.groups.get(group) ?? [])];
}

/** Names of claims may contain dots themselves, as `https://example.net/groups` and `kubernetes.io` do. */
function claimAt(value: unknown, path: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  const claims = value as Record<string, unknown>;
  if (Object.hasOwn(claims, path)) return claims[path];
  const name = Object.keys(claims).find((key) => path.startsWith(`${key}.`));
  return name === undefined ? undefined : claimAt(claims[name], path.slice(name.length + 1));
}
