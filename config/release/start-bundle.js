/** The bundle of a clone. It starts in a quarter of the CPU time that the separate modules take. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import layersModule from '../tooling/layers.cjs';

const ROOT = join(import.meta.dirname, '../..');

export const BUNDLE = join(ROOT, 'apps/cli/dist/bundle');

const changedAtMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Whether the bundle exists and is at least as new as the build. */
export function isBundleCurrent() {
  const sources = [
    ...Object.values(layersModule.layers).map(({ home }) => `${home}/dist/src.tsbuildinfo`),
    'node_modules/.package-lock.json',
    'apps/console/dist/web/index.html',
    'config/release/bundle.js',
    'config/release/defer-imports.js',
  ];
  const bundledAtMs = changedAtMs(join(BUNDLE, 'corral.cjs'));
  return sources.every((file) => changedAtMs(join(ROOT, file)) <= bundledAtMs);
}
