/** What every Jest project shares: TypeScript by SWC, ES modules, and Corral packages resolved to their sources. */

const path = require('node:path');
const { entryPoints } = require('./layers.cjs');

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

const entryPointMapper = Object.fromEntries(
  Object.entries(entryPoints).map(([specifier, file]) => [`^${specifier}$`, `<rootDir>/${file}`]),
);

/** A Jest project called `displayName` that runs the specs matching `testMatch`, each test within `testTimeoutMs`. */
exports.jestProject = (displayName, testMatch, testTimeoutMs) => ({
  displayName,
  rootDir,
  testMatch,
  testEnvironment: '<rootDir>/config/tooling/jest-environment.cjs',
  extensionsToTreatAsEsm: ['.ts'],
  transform: { '\\.ts$': ['@swc/jest', swc] },
  // Sources say './x.js', as Node wants it after the build; here the file is still x.ts.
  moduleNameMapper: { ...entryPointMapper, '^(\\.{1,2}/.*)\\.js$': ['$1.ts', '$1.js'] },
  modulePathIgnorePatterns: ['<rootDir>/(apps|libs)/[^/]+/dist/', '<rootDir>/test/dist/'],
  globals: { testTimeoutMs },
  setupFilesAfterEnv: ['<rootDir>/config/tooling/jest-timeout.js', '<rootDir>/config/tooling/jest-seed.js'],
});
