/** The commit that a build is made from. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './packages.js';

/** `undefined` if it is unknown. Sources that were copied into another repository must not get that one's commit. */
export function sourceCommit() {
  const text = existsSync(join(ROOT, '.git'))
    ? spawnSync('git', ['rev-parse', 'HEAD'], { cwd: ROOT, encoding: 'utf8' }).stdout
    : process.env['CORRAL_COMMIT'];
  return /^[\da-f]{7,}/.exec(text ?? '')?.[0];
}
