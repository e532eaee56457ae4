/** What every Jest project shares: TypeScript by SWC, ES modules, and Corral packages resolved to their sources. */

const path = require('node:path');

const rootDir = path.resolve(__dirname, '../..');

const swc = {
  jsc: {
    parser: { syntax: 'typescript', decorators: true },
    transform: { legacyDecorator: true, decoratorMetadata: true },
    target: 'es2022',
    keepClassNames: true,
  },
  module: { type: 'es6' },
  // Inline maps would triple the text that every spec compiles again.
  sourceMaps: true,
};

/** A Jest project called `displayName` that runs the specs matching `testMatch`, each test within `testTimeoutMs`. */
exports.jestProject = (displayName, testMatch, testTimeoutMs) => ({
  displayName,
  rootDir,
  // With one id, the projects share the file map and the compiled files.
  id: 'corral',
  cacheDirectory: '<rootDir>/node_modules/.cache/jest',
  testMatch,
  testEnvironment: '<rootDir>/config/tooling/jest-environment.cjs',
  extensionsToTreatAsEsm: ['.ts'],
  transform: { '\\.ts$': ['<rootDir>/config/tooling/jest-transformer.cjs', swc] },
  resolver: '<rootDir>/config/tooling/jest-resolver.cjs',
  modulePathIgnorePatterns: ['<rootDir>/(apps|libs)/[^/]+/dist/', '<rootDir>/test/dist/'],
  globals: { testTimeoutMs },
  setupFilesAfterEnv: ['<rootDir>/config/tooling/jest-timeout.js', '<rootDir>/config/tooling/jest-seed.js'],
});
