import { type Client, NodeExistsError, type Znode } from '@corral/client';
import { decodeRecord, describeError, encodeRecord, type Logger, newerRecordError } from '@corral/primitives';
import { isOvertaken } from '@corral/recipes/internal';
import { keepTrying, type RetryPolicy } from '@corral/timing';
import { AuthorityUnavailableError } from './errors.js';
import type { Authority } from './rotation.js';

export const AUTHORITIES_PATH = '/corral/identity';

const RETRY_MS = 1000;

/**
 * The authenticated encryption of the stored authorities. It covers the whole record, so write access to the tree is not enough to add a
 * root.
 */
export interface Cipher {
  encrypt(text: string): string;
  /** Decrypts a text. Returns `undefined` if the text was altered, or is not encrypted. @throws if its key is missing */
  decrypt(text: string): string | undefined;
}

interface Contents {
  /** Grows with every write, so that a restored backup cannot bring back a replaced root while a platform runs. */
  readonly revision: number;
  readonly authorities: readonly Authority[];
}

export interface AuthorityStoreOptions {
  readonly cipher: Cipher;
  readonly logger: Logger;
  readonly nowMs: () => number;
  /** Makes the first authority of an ensemble. */
  readonly initial: () => Promise<Authority>;
  /** `authorities` or `problem` changed. */
  readonly changed: () => void;
}

/** The authorities in the ensemble, with a copy in memory that outlasts a lost quorum and repairs a damaged znode. */
export class AuthorityStore {
  readonly #client: Client;
  readonly #options: AuthorityStoreOptions;
  #known: Contents | undefined;
  #problem: string | undefined;

  constructor(client: Client, options: AuthorityStoreOptions) {
    this.#client = client;
    this.#options = options;
  }

  get authorities(): readonly Authority[] | undefined {
    return this.#known?.authorities;
  }

  /** Why the znode cannot be used, with the remedy. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Follows the znode until the signal aborts. Never rejects. */
  async follow(signal: AbortSignal): Promise<void> {
    const retries: RetryPolicy = {
      timers: this.#client.lifetime.host.clock,
      signal,
      pauseMs: RETRY_MS,
      isEndless: true,
      onFailure: (error) => this.#report(`failed to load the CA from ${AUTHORITIES_PATH}: ${describeError(error)}`),
    };
    await keepTrying(retries, async () => {
      for await (const znode of this.#client.watchData(AUTHORITIES_PATH, { signal })) await this.#take(znode, signal);
    });
  }

  /** Compare-and-set. `change` gets `undefined` if no authority is readable. @throws what `change` or the client throws */
  async update(
    change: (authorities: readonly Authority[] | undefined) => readonly Authority[],
    signal: AbortSignal | undefined,
  ): Promise<void> {
    for (;;) {
      await this.#client.sync('/', { signal });
      const znode = await this.#client.getOrUndefined(AUTHORITIES_PATH, { signal });
      let isReadable = true;
      try {
        this.#accept(znode && this.#decode(znode));
      } catch (error) {
        if (!(error instanceof AuthorityUnavailableError)) throw error;
        isReadable = false;
      }
      if (await this.#write(this.#next(change(isReadable ? this.authorities : undefined)), znode, signal)) return;
    }
  }

  async #take(znode: Znode | undefined, signal: AbortSignal): Promise<void> {
    if (this.#accept(znode && this.#decode(znode))) return;
    if (this.#known !== undefined) {
      // Platforms with different keys of the same id would otherwise overwrite each other in a tight loop.
      if (znode !== undefined) await this.#client.lifetime.host.clock.sleep(RETRY_MS, signal);
      if (await this.#write(this.#known, znode, signal)) {
        this.#options.logger('warn', 'restored the CA from memory', { path: AUTHORITIES_PATH });
      }
    } else if (znode === undefined) {
      const first = await this.#options.initial();
      if (await this.#write(this.#next([first]), znode, signal)) {
        this.#options.logger('info', 'created the root CA', { subject: first.subject });
      }
    } else {
      this.#report(
        `${AUTHORITIES_PATH} is damaged, or encrypted with another key of the same id; ` +
          'give all platforms the same keys, or replace the CA with `corral mesh ca rotate --force`',
      );
    }
  }

  /** `undefined` if the record is damaged. @throws NewerRecordError, AuthorityUnavailableError if it is intact but unreadable here */
  #decode({ data }: Znode): Contents | undefined {
    const newer = newerRecordError(AUTHORITIES_PATH, data.toString());
    if (newer !== undefined) throw newer;
    const encrypted = decodeRecord(data.toString())?.['encrypted'];
    if (typeof encrypted !== 'string') return undefined;
    try {
      const text = this.#options.cipher.decrypt(encrypted);
      return text === undefined ? undefined : (JSON.parse(text) as Contents);
    } catch (cause) {
      throw new AuthorityUnavailableError((cause as Error).message, { cause });
    }
  }

  #accept(contents: Contents | undefined): boolean {
    if (contents === undefined || contents.revision < (this.#known?.revision ?? 0)) return false;
    this.#known = contents;
    this.#problem = undefined;
    this.#options.changed();
    return true;
  }

  /** The revision is a time where possible, so that it also exceeds that of a record that was unreadable. */
  #next(authorities: readonly Authority[]): Contents {
    return { revision: Math.max(this.#options.nowMs(), (this.#known?.revision ?? 0) + 1), authorities };
  }

  /** `false` if another writer was faster. */
  async #write(contents: Contents, before: Znode | undefined, signal: AbortSignal | undefined): Promise<boolean> {
    const data = encodeRecord({ encrypted: this.#options.cipher.encrypt(JSON.stringify(contents)) });
    try {
      if (before === undefined) await this.#client.create(AUTHORITIES_PATH, data, { createParents: true, signal });
      else await this.#client.set(AUTHORITIES_PATH, data, { version: before.stat.version, signal });
    } catch (error) {
      if (error instanceof NodeExistsError || isOvertaken(error)) return false;
      throw error;
    }
    this.#accept(contents);
    return true;
  }

  #report(problem: string): void {
    if (problem === this.#problem) return;
    this.#problem = problem;
    this.#options.logger('error', problem, {});
    this.#options.changed();
  }
}
