/** Bundles the console into dist/web, unless nothing has changed since the last time. */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const HOME = import.meta.dirname;
const CACHE = join(HOME, '../../node_modules/.cache');
const BUILT_FROM = join(CACHE, 'console.sha256');

/** What goes into the bundle, and how it is made. */
const INPUTS = ['index.html', 'package.json', 'public', 'src', 'vite.config.js'];
/** The files behind `@corral/serving/rules`. */
const RULES = ['rules', 'access/access', 'instance-state', 'portable-key'].map(
  (name) => `../../libs/api/serving/src/${name}.ts`,
);

function digestOfInputs() {
  const hash = createHash('sha256');
  const add = (path) => hash.update(path).update(readFileSync(join(HOME, path)));
  for (const input of INPUTS) {
    const files = input.includes('.')
      ? [input]
      : readdirSync(join(HOME, input), { recursive: true, withFileTypes: true })
          .filter((entry) => entry.isFile() && !entry.name.includes('.spec.'))
          .map((entry) => join(entry.parentPath, entry.name).slice(HOME.length + 1))
          .sort();
    files.forEach(add);
  }
  RULES.forEach(add);
  return hash.digest('hex');
}

const digest = digestOfInputs();
const isBuilt =
  existsSync(join(HOME, 'dist/web/index.html')) &&
  existsSync(BUILT_FROM) &&
  readFileSync(BUILT_FROM, 'utf8') === digest;
if (!isBuilt) {
  const { build } = await import('vite');
  await build({ configFile: join(HOME, 'vite.config.js'), logLevel: 'warn' });
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(BUILT_FROM, digest);
}
