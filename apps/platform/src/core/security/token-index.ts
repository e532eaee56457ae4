import type { HostClock } from '@corral/timing';
import type { TokenEntry } from './token-file.js';
import { hashToken } from './token-hash.js';

/**
 * Finds callers among a list of entries. Open streams hold an entry as their caller, so an entry stays the same object while its name,
 * secret and grants do, and a change ends only the streams that it affects.
 */
export class TokenIndex {
  readonly #clock: HostClock;
  #byHash: ReadonlyMap<string | undefined, TokenEntry> = new Map();
  #bySubject: ReadonlyMap<string | undefined, TokenEntry> = new Map();
  /** The expiry of each entry is kept apart from it, because it may change while the entry stays. */
  #expiries = new Map<TokenEntry, number>();
  #nextExpiryMs = Infinity;

  constructor(clock: HostClock) {
    this.#clock = clock;
  }

  use(entries: readonly TokenEntry[]): void {
    const known = new Map([...this.#expiries.keys()].map((entry) => [textOf(entry), entry]));
    this.#expiries = new Map(
      entries.map((entry) => [known.get(textOf(entry)) ?? entry, entry.expiresAtMs ?? Infinity]),
    );
    const current = [...this.#expiries.keys()];
    this.#byHash = new Map(current.map((entry) => [entry.hash?.toString('base64'), entry]));
    this.#bySubject = new Map(current.map((entry) => [entry.certificateSubject, entry]));
    this.#findNextExpiry();
  }

  find(token: string): TokenEntry | undefined {
    // The lookup need not take constant time: its timing reveals at most something about the hash, which does not help to find the token.
    return this.#ifCurrent(this.#byHash.get(hashToken(token).toString('base64')));
  }

  findByCertificate(subject: string): TokenEntry | undefined {
    return this.#ifCurrent(this.#bySubject.get(subject));
  }

  findByName(name: string): TokenEntry | undefined {
    return [...this.#expiries.keys()].find((entry) => entry.name === name && this.isCurrent(entry));
  }

  isCurrent(caller: object): boolean {
    const expiresAtMs = this.#expiries.get(caller as TokenEntry);
    return expiresAtMs !== undefined && (expiresAtMs === Infinity || expiresAtMs > this.#clock.wallClockMs());
  }

  /** Returns whether an entry has expired since the last call. */
  takeExpiry(): boolean {
    if (this.#nextExpiryMs > this.#clock.wallClockMs()) return false;
    this.#findNextExpiry();
    return true;
  }

  #findNextExpiry(): void {
    const nowMs = this.#clock.wallClockMs();
    this.#nextExpiryMs = Math.min(...[...this.#expiries.values()].filter((expiresAtMs) => expiresAtMs > nowMs));
  }

  #ifCurrent(entry: TokenEntry | undefined): TokenEntry | undefined {
    return entry !== undefined && this.isCurrent(entry) ? entry : undefined;
  }
}

const textOf = ({ name, hash, certificateSubject, grants }: TokenEntry): string =>
  JSON.stringify([name, hash?.toString('hex'), certificateSubject, grants]);
