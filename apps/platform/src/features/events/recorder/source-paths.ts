import { type Client, NoAuthError } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { inBatches } from '@corral/timing';
import type { Source } from '../sources/source.js';
import type { SourcePath } from './backlog.js';

/** Finds the znodes of sources. */
export class SourcePaths {
  readonly #patterns: readonly (readonly [Source, RegExp])[];

  constructor(sources: readonly Source[]) {
    this.#patterns = sources.map((source) => {
      const literal = source.pattern.replaceAll(/[$()+.?[\\\]^{|}]/gu, '\\$&');
      return [source, new RegExp(`^${literal.replaceAll('*', '([^/]+)')}$`, 'u')];
    });
  }

  resolve(path: string): SourcePath | undefined {
    for (const [source, pattern] of this.#patterns) {
      const match = pattern.exec(path);
      if (match !== null) return { path, names: match.slice(1), source };
    }
    return undefined;
  }

  /** All paths that may exist. Subtrees that ACLs hide from the platform are left out. */
  async list(client: Client): Promise<string[]> {
    const below = async (path: string): Promise<string[]> => {
      const names = await client
        .children(path)
        .catch((error: unknown) => (error instanceof NoAuthError ? [] : noneIfMissing(error)));
      return names.map((name) => `${path}/${name}`);
    };
    const lists = this.#patterns.map(async ([{ pattern }]) => {
      let paths = [''];
      for (const name of pattern.split('/').slice(1))
        paths = name === '*' ? (await inBatches(paths, below)).flat() : paths.map((path) => `${path}/${name}`);
      return paths;
    });
    return (await Promise.all(lists)).flat();
  }
}
