/** The packages that go to npm. */

import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import layersModule from '../tooling/layers.cjs';

const { layers } = layersModule;

/** The root of the repository. */
export const ROOT = resolve(import.meta.dirname, '../..');

/** A JSON file of the repository. */
export const readJson = (file) => JSON.parse(readFileSync(join(ROOT, file), 'utf8'));

/** The names in `layers.cjs` of the packages that are published, each after the packages that it depends on. */
export function publishOrder() {
  const order = new Set();
  const visit = (name) => {
    layers[name].mayImport.forEach(visit);
    order.add(name);
  };
  Object.keys(layers)
    .filter((name) => !layers[name].private)
    .forEach(visit);
  return [...order];
}

const reachedFrom = (name) => [name, ...layers[name].mayImport.flatMap(reachedFrom)];

/** `@corral/nest` or `@corral/sdk`, and what it imports: no server, and no native code. */
export const clientPackages = (outer = 'nest') => [...new Set(reachedFrom(outer))];

/** The packages that services install: the libraries and the command. Programs that embed a server or a platform need the others. */
export const packagesForServices = () => new Set(['cli', ...clientPackages(), ...reachedFrom('agent')]);

/** Deletes what the compiler wrote, so that the next build has nothing of deleted sources. */
export function removeBuild() {
  for (const { home } of Object.values(layers)) rmSync(join(ROOT, home, 'dist'), { recursive: true, force: true });
}
