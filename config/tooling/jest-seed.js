/** Gives property tests without a seed of their own the same inputs in every run. `npm run soak` sets `PROPERTY_SEED` to try others. */

import { readFileSync } from 'node:fs';
import process from 'node:process';
import { expect } from '@jest/globals';

// Loading the library for every spec would cost more than most specs do.
if (readFileSync(expect.getState().testPath, 'utf8').includes("from 'fast-check'")) {
  const { configureGlobal } = await import('fast-check');
  configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
}
