import type { StoredCaller } from '@corral/live-config/internal';
import type { Caller } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import type { OpenIdTokens } from './openid-tokens.js';
import type { Revocations } from './revocations.js';
import type { StoredTokens } from './stored-tokens.js';
import type { TokenFileStore } from './token-file-store.js';
import { TOKEN_PREFIX } from './token-hash.js';
import type { TokenStore } from './token-store.js';

/** How often streams of expired tokens are looked for. */
const EXPIRY_CHECK_MS = 5_000;

/** The tokens of a file, of the cluster, and of OpenID providers, whose groups have their grants in the file. */
export class AllTokens implements TokenStore {
  readonly isOpen = false;
  readonly #file: TokenFileStore;
  readonly #openId: OpenIdTokens;
  readonly #stored: StoredTokens | undefined;
  readonly #stopChecks: () => void;
  #changed: () => void = () => undefined;

  constructor(file: TokenFileStore, openId: OpenIdTokens, clock: HostClock, stored?: StoredTokens) {
    this.#stored = stored;
    stored?.changes.add(() => {
      file.revocations.update(
        stored.tokens.map(({ name }) => name),
        'cluster',
      );
      this.#changed();
    });
    this.#file = file;
    this.#openId = openId;
    file.onChange(() => {
      openId.review();
      this.#changed();
    });
    this.#stopChecks = clock.background.every(EXPIRY_CHECK_MS, () => this.#changed());
    openId.onKeysChanged(() => this.#changed());
  }

  get revocations(): Revocations {
    return this.#file.revocations;
  }

  verify(token: string): Promise<void> | undefined {
    if (this.#stored === undefined || !token.startsWith(TOKEN_PREFIX)) return this.#openId.verify(token);
    return this.find(token) === undefined ? this.#stored.refresh() : undefined;
  }

  find(token: string): Caller | undefined {
    return this.#stored?.index.find(token) ?? this.#file.find(token) ?? this.#openId.find(token);
  }

  findByCertificate(subject: string): Caller | undefined {
    return this.#file.findByCertificate(subject);
  }

  async findAgain({ login, name }: StoredCaller): Promise<Caller | undefined> {
    if (login !== undefined) return this.#openId.findByLogin(name, login);
    await this.#stored?.refresh();
    return this.#stored?.index.findByName(name) ?? this.#file.findByName(name);
  }

  isCurrent(caller: Caller): boolean {
    return (
      this.#file.isCurrent(caller) || this.#stored?.index.isCurrent(caller) === true || this.#openId.isCurrent(caller)
    );
  }

  onChange(listener: () => void): void {
    this.#changed = listener;
  }

  close(): void {
    this.#stopChecks();
    this.#file.close();
    this.#openId.close();
    this.#stored?.close();
  }
}
