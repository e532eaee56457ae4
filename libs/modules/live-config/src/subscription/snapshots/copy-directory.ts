import { decodeRecord } from '@corral/primitives';
import { FileCopy } from '@corral/recipes/internal';
import { offLoop } from '@corral/timing';
import { readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { IntegrityError } from '../../values/errors.js';
import type { ProfiledScope } from '../../values/names.js';
import type { ConfigTree } from '../../values/tree.js';
import type { LocalCopyStore } from '../types.js';
import { encodeCopy } from './local-copy.js';
import type { EffectiveState } from './snapshot.js';

/** The file of a scope in a directory of local copies. */
export function copyIn(directory: string, scope: ProfiledScope): LocalCopyStore {
  const name = join(directory, [scope.namespace, scope.application, ...scope.profiles].join('+'));
  return withJsonCopy(new FileCopy(`${name}.copy`), `${name}.json`, scope);
}

/** Release 0.1.0 saved what came from a platform in a JSON file. The returned store reads that file while it is newer than `file`. */
function withJsonCopy(file: LocalCopyStore, jsonPath: string, scope: ProfiledScope): LocalCopyStore {
  return {
    name: file.name,
    read: async () => {
      const savedAtMs = await changedAtMs(jsonPath);
      if (savedAtMs <= (await changedAtMs(file.name))) return file.read();
      return encodeCopy({ state: await readJsonCopy(jsonPath), savedAtMs }, scope, undefined);
    },
    write: async (bytes) => {
      await file.write(bytes);
      // The old file is deleted, because it holds decrypted secrets and nothing would update it.
      await rm(jsonPath, { force: true });
    },
  };
}

const changedAtMs = async (path: string): Promise<number> =>
  (await stat(path).catch(() => undefined))?.mtimeMs ?? -Infinity;

async function readJsonCopy(path: string): Promise<EffectiveState> {
  type JsonCopy = { value?: { revision?: unknown; values?: ConfigTree; documents?: ConfigTree } };
  const { documents, revision, values } = decodeRecord<JsonCopy>(await offLoop(readFile(path, 'utf8')))?.value ?? {};
  if (typeof revision !== 'string' || !values || !documents) throw new IntegrityError(path, 'is damaged');
  const [release = 0, defaultsRelease = 0] = revision.split('.').map(Number);
  return {
    release,
    defaultsRelease,
    values,
    documents: Object.entries(documents).map(([name, value]) =>
      typeof value === 'string'
        ? { name, format: 'text', content: value, value }
        : { name, format: 'json', content: JSON.stringify(value), value },
    ),
  };
}
