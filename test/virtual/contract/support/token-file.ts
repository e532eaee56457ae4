import { createHash } from 'node:crypto';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** The secret of a token is its name. */
export interface Token {
  readonly name: string;
  readonly grants: readonly object[];
  readonly expires?: string;
}

/** A token file in a temporary directory. */
export class TokenFile {
  readonly path = join(mkdtempSync(join(tmpdir(), 'corral-tokens-')), 'tokens.yaml');
  #tokens: readonly Token[] = [];

  constructor(tokens: readonly Token[]) {
    this.add(...tokens);
  }

  /** A token replaces one with the same name. */
  add(...added: Token[]): void {
    this.#write([...this.#tokens.filter(({ name }) => !added.some((token) => token.name === name)), ...added]);
  }

  revoke(name: string): void {
    this.#write(this.#tokens.filter((token) => token.name !== name));
  }

  #write(present: readonly Token[]): void {
    this.#tokens = present;
    const tokens = this.#tokens.map((token) => ({
      ...token,
      sha256: createHash('sha256').update(token.name).digest('hex'),
    }));
    writeFileSync(`${this.path}.new`, JSON.stringify({ tokens }));
    renameSync(`${this.path}.new`, this.path);
  }

  remove(): void {
    rmSync(dirname(this.path), { recursive: true });
  }
}
