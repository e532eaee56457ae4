/** Makes the bundles of `npm start` and of the libraries, unless they are current: `node config/release/prepare-start.js`. */

import { chmodSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { sourceCommit } from './commit.js';
import { buildLibraries } from './libraries.js';
import { readJson } from './packages.js';
import { BUNDLE, isBundleCurrent } from './start-bundle.js';

const bundledCommit = () => readJson('apps/cli/dist/bundle/files/apps/coordinator/package.json').gitHead;

if (!isBundleCurrent() || bundledCommit() !== sourceCommit()) {
  const { bundleCommand } = await import('./bundle.js');
  // Another start may run the old one, or make the same.
  const made = mkdtempSync(`${BUNDLE}-`);
  await bundleCommand(made);
  // A temporary directory is private, and servers often run as another user.
  chmodSync(made, 0o755);
  rmSync(BUNDLE, { recursive: true, force: true });
  renameSync(made, BUNDLE);
}

await buildLibraries();
