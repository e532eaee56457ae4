import { decodeText } from '@corral/primitives';
import { readFileSync } from 'node:fs';

/** A password that may be changed while the agent runs. The file and the database rarely change at the same moment, so the previous one is kept. */
export class PasswordFile {
  readonly #path: string;
  #accepted: string;

  constructor(path: string, first: string) {
    this.#path = path;
    this.#accepted = first;
  }

  /** The last one that the database has accepted. */
  get accepted(): string {
    return this.#accepted;
  }

  /** The first line of the file. While the file is being replaced, the accepted one. */
  read(): string {
    try {
      return decodeText(readFileSync(this.#path), this.#path).split(/\r?\n/)[0] || this.#accepted;
    } catch {
      return this.#accepted;
    }
  }

  /** Logs in with the file's password, and if that is denied, with the accepted one. */
  async use<T>(login: (password: string) => Promise<T>, isDenied: (error: unknown) => boolean): Promise<T> {
    const [current, previous] = [this.read(), this.#accepted];
    try {
      const result = await login(current);
      this.#accepted = current;
      return result;
    } catch (error) {
      if (current === previous || !isDenied(error)) throw error;
      return login(previous);
    }
  }
}
