import { ProblemError } from '@corral/api';
import { describeError, type Logger } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import { createLocalJWKSet, errors, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose';
import type { KeySource } from './key-sources.js';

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
