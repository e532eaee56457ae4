import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SessionIdStore } from '@corral/member';
import { errorCodeOf, formatSessionId, type SessionId, sessionIdOf } from '@corral/primitives';
import { replaceFile } from '@corral/storage';
import { StartFailedError } from '../start-failure.js';

const FILE = 'next-session-id';

/** Keeps the reserved session ids of a member in its data directory. */
export class SessionIdFile implements SessionIdStore {
  readonly #path: string;

  constructor(directory: string) {
    this.#path = join(directory, FILE);
  }

  /** @throws StartFailedError if the file is invalid. */
  read(): SessionId | undefined {
    let text: string;
    try {
      text = readFileSync(this.#path, 'utf8').trim();
    } catch (error) {
      if (errorCodeOf(error) === 'ENOENT') return undefined;
      throw error;
    }
    if (/^0x[0-9a-f]{1,16}$/.test(text)) return sessionIdOf(BigInt(text));
    throw new StartFailedError(
      `${this.#path} holds ${JSON.stringify(text.slice(0, 40))}; allowed: a session id such as 0x10000abcd0000. Delete the file if the clock is right`,
    );
  }

  write(next: SessionId): void {
    replaceFile(this.#path, Buffer.from(`${formatSessionId(next)}\n`));
  }
}
