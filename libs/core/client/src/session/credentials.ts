import { InvalidOptionError } from '../errors/connection-errors.js';

/** Credentials that are sent on every connection. */
export interface AuthInfo {
  /** The authentication scheme, such as `digest`, `token`, `sasl` (DIGEST-MD5) or `scram-sha-256` (only on Corral). */
  readonly scheme: string;
  /** The credentials. For `digest`, `sasl` and `scram-sha-256`, they are `user:password`. */
  readonly data: string | Uint8Array;
}

export interface Entry {
  readonly credential: AuthInfo;
  /** Whether the client closes when the server rejects it: it was given as an option. */
  readonly essential: boolean;
  /** Called with the server's answer. */
  settle: ((error: Error | undefined) => void) | undefined;
}

/** The credentials of a client, and those that wait for the server's answer. The server answers them in order. */
export class Credentials {
  readonly #entries: Entry[];
  #underWay: Entry[] = [];

  constructor(essential: readonly AuthInfo[]) {
    this.#entries = essential.map((credential) => ({ credential, essential: true, settle: undefined }));
  }

  /** Adds credentials that are sent on every connection. `settle` is called once, with the server's answer. */
  add(credential: AuthInfo, settle: (error: Error | undefined) => void): Entry {
    const entry: Entry = { credential, essential: false, settle };
    this.#entries.push(entry);
    return entry;
  }

  all(): readonly Entry[] {
    return this.#entries;
  }

  /** Whether an answer is due. */
  get isAsking(): boolean {
    return this.#underWay.length > 0;
  }

  sent(entry: Entry): void {
    this.#underWay.push(entry);
  }

  /** The server has accepted or rejected the oldest credentials under way. Returns whether the client has to close. */
  answered(error: Error | undefined): boolean {
    const entry = this.#underWay.shift();
    return entry !== undefined && this.settled(entry, error);
  }

  /** Records the server's verdict on credentials. @returns whether it has rejected credentials that the session cannot do without */
  settled(entry: Entry, error: Error | undefined): boolean {
    const { settle } = entry;
    entry.settle = undefined;
    if (error !== undefined) this.#entries.splice(this.#entries.indexOf(entry), 1);
    settle?.(error);
    return error !== undefined && entry.essential;
  }

  /** All are sent again on the next connection. */
  connectionLost(): void {
    this.#underWay = [];
  }

  close(error: Error): void {
    for (const entry of this.#entries) entry.settle?.(error);
    this.#entries.length = 0;
  }
}

/** As the request carries them. */
export function credentialBytes({ data }: AuthInfo): Uint8Array {
  return typeof data === 'string' ? Buffer.from(data, 'utf8') : data;
}

/**
 * Reads credentials from the text of a file or an environment variable: one a line, the scheme before the first colon, as in
 * `digest:user:password`. Lines that begin with `#` are comments. @throws InvalidOptionError, which does not repeat the text
 */
export function parseCredentials(option: string, text: string): AuthInfo[] {
  const lines = text.split(/\r?\n/u).filter((line) => line.trim() !== '' && !line.startsWith('#'));
  const credentials = lines.map((line) => {
    const colon = line.indexOf(':');
    return { scheme: line.slice(0, Math.max(colon, 0)), data: line.slice(colon + 1) };
  });
  if (credentials.length > 0 && credentials.every(({ scheme }) => /^\w+$/u.test(scheme))) return credentials;
  throw new InvalidOptionError(option, 'must have lines of a scheme and its data, such as digest:user:password');
}
