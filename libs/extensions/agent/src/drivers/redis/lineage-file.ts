import { AgentSetupError, readIfExists, writeDurably } from '@corral/run';
import type { Lineage } from './lineage.js';

/** The `stateFile`. It holds `null` until the server has had a role in a group. */
export class LineageFile {
  readonly #path: string;
  #lineage: Lineage | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  get lineage(): Lineage | undefined {
    return this.#lineage;
  }

  /** @throws AgentSetupError */
  read(): Lineage | undefined {
    return this.#explained(() => (JSON.parse(readIfExists(this.#path) ?? 'null') as Lineage | null) ?? undefined);
  }

  /** Loads the file, or creates it. @throws AgentSetupError */
  open(): void {
    this.#lineage = this.read();
    this.#explained(() => writeDurably(this.#path, JSON.stringify(this.#lineage ?? null)));
  }

  record(lineage: Lineage): void {
    const text = JSON.stringify(lineage);
    if (text === JSON.stringify(this.#lineage)) return;
    writeDurably(this.#path, text);
    this.#lineage = lineage;
  }

  #explained<T>(step: () => T): T {
    try {
      return step();
    } catch (cause) {
      throw new AgentSetupError(`redis.stateFile ${this.#path} cannot be used: ${(cause as Error).message}`);
    }
  }
}
