import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Imports a compiled file of the checkout at `root`, which need not be this one. */
export const importBuilt = async <T>(root: string, file: string): Promise<T> =>
  (await import(pathToFileURL(join(root, file)).href)) as T;
