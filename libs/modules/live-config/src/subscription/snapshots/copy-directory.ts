import { FileCopy } from '@corral/recipes/internal';
import { join } from 'node:path';
import type { ProfiledScope } from '../../values/names.js';
import type { LocalCopyStore } from '../types.js';
import { withJsonCopy } from './json-copy.js';

/** The file of a scope in a directory of local copies. */
export function copyIn(directory: string, scope: ProfiledScope): LocalCopyStore {
  const name = join(directory, [scope.namespace, scope.application, ...scope.profiles].join('+'));
  return withJsonCopy(new FileCopy(`${name}.copy`), `${name}.json`, scope);
}
