#!/usr/bin/env node
/**
 * The `corral` command. This file is committed, so that `npm install` finds it in a clone that is not built yet. It is CommonJS, as the
 * `package.json` beside it says, because starting Node's loader of ES modules would add a fifth to the time of a short command.
 */
const { existsSync } = require('node:fs');
const { join } = require('node:path');

const BUILD = '../dist/main.js';
const BUNDLE = '../dist/bundle/corral.cjs';
const BUNDLE_CHECK = '../../../config/release/start-bundle.js';

const exists = (file) => existsSync(join(__dirname, file));

/** The published package has only the bundle. A clone has a build too, which may be newer. */
async function findProgram() {
  if (!exists(BUILD)) return exists(BUNDLE) ? BUNDLE : undefined;
  return exists(BUNDLE_CHECK) && (await import(BUNDLE_CHECK)).isBundleCurrent() ? BUNDLE : BUILD;
}

void findProgram().then((program) => {
  if (program === BUNDLE) return require(BUNDLE);
  if (program === BUILD) return import(BUILD);
  process.stderr.write('corral: there is no build yet; run npm run build\n');
  process.exitCode = 1;
});
