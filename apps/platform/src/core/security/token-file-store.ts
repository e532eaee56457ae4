import { decodeText, type Logger, messageOf, NotTextError } from '@corral/primitives';
import type { Caller } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { readFileSync, statSync } from 'node:fs';
import { Revocations } from './revocations.js';
import { type GrantsByName, type Issuer, parseGroups, parseIssuers } from './token-file-issuers.js';
import { parseTokenFile, type TokenEntry } from './token-file.js';
import { TokenIndex } from './token-index.js';
import { TokenFileError, type TokenStore } from './token-store.js';

/** How often the file is checked for changes. A check costs one system call. */
const POLL_MS = 1_000;

/** The parsed content of a token file. */
export interface TokenFile {
  readonly entries: readonly TokenEntry[];
  readonly groups: GrantsByName;
  readonly issuers: readonly Issuer[];
}

/**
 * Holds the tokens of a file, and reads the file again when it changes. If the changed file is invalid, the error is logged and the
 * previous tokens stay in effect.
 */
export class TokenFileStore implements TokenStore {
  readonly isOpen = false;
  readonly revocations = new Revocations();
  readonly #file: string;
  readonly #log: Logger;
  readonly #stopPolling: () => void;
  readonly #index: TokenIndex;
  #content: TokenFile = { entries: [], groups: new Map(), issuers: [] };
  #seen: string;
  #changed: () => void = () => undefined;

  /** @throws TokenFileError if the file is unreadable or invalid at the start. */
  constructor(file: string, log: Logger, clock: HostClock = HostClock.system) {
    this.#index = new TokenIndex(clock);
    this.#file = file;
    this.#log = log;
    this.#seen = stampOf(file);
    this.#use(readTokenFile(file));
    this.#stopPolling = clock.background.every(POLL_MS, () => this.refresh());
  }

  find(token: string): Caller | undefined {
    return this.#index.find(token);
  }

  /** Returns the caller whose certificate has this subject, which is given in the form of RFC 2253. */
  findByCertificate(subject: string): Caller | undefined {
    return this.#index.findByCertificate(subject);
  }

  findByName(name: string): Caller | undefined {
    return this.#index.findByName(name);
  }

  get entries(): readonly TokenEntry[] {
    return this.#content.entries;
  }

  /** The grants of each group of the OpenID provider that the settings name. */
  get groups(): GrantsByName {
    return this.#content.groups;
  }

  /** The OpenID providers that the file names, in addition to the one in the settings. */
  get issuers(): readonly Issuer[] {
    return this.#content.issuers;
  }

  isCurrent(caller: object): boolean {
    return this.#index.isCurrent(caller);
  }

  onChange(listener: () => void): void {
    this.#changed = listener;
  }

  /** Reads the file again if it has changed, and drops the entries that have expired. */
  refresh(): void {
    if (this.#index.takeExpiry()) this.#changed();
    const stamp = stampOf(this.#file);
    if (stamp === this.#seen) return;
    this.#seen = stamp;
    try {
      const read = readTokenFile(this.#file);
      this.#use(read);
      this.#changed();
      this.#log('info', 'token file read again', { tokens: read.entries.length });
    } catch (error) {
      this.#log('error', 'the token file changed and cannot be used; the tokens before the change stay', {
        reason: messageOf(error),
      });
    }
  }

  close(): void {
    this.#stopPolling();
  }

  #use(content: TokenFile): void {
    this.#index.use(content.entries);
    this.#content = content;
    this.revocations.update(content.entries.map(({ name }) => name));
  }
}

/** Returns a text that changes whenever the file is modified or replaced. */
function stampOf(file: string): string {
  const stat = statSync(file, { throwIfNoEntry: false, bigint: true });
  return stat === undefined ? 'absent' : `${stat.ino}:${stat.size}:${stat.mtimeNs}`;
}

/** @throws TokenFileError */
export function readTokenFile(file: string): TokenFile {
  let text: string;
  try {
    text = decodeText(readFileSync(file), file);
  } catch (cause) {
    throw new TokenFileError(file, undefined, cause instanceof NotTextError ? 'is not UTF-8' : 'cannot be read', {
      cause,
    });
  }
  return parseWholeTokenFile(file, text);
}

/** Parses every part of the file. A platform ignores a file for which this throws. @throws TokenFileError */
export function parseWholeTokenFile(file: string, text: string): TokenFile {
  return { entries: parseTokenFile(file, text), groups: parseGroups(file, text), issuers: parseIssuers(file, text) };
}
