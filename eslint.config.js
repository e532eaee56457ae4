/** The one linter. What a rule asks for is in its message; the reasons are in CONTRIBUTING.md. */

import js from '@eslint/js';
import tseslint from 'typescript-eslint';
import layersModule from './config/tooling/layers.cjs';
import { clockRules } from './config/tooling/lint-clock.js';
import { pureRules } from './config/tooling/lint-pure.js';

const { layers } = layersModule;

const pureSources = Object.values(layers)
  .filter((layer) => layer.floor === 'pure')
  .map((layer) => `${layer.home}/src/**/*.ts`);
const tests = ['**/*.{spec,fake}.ts', 'libs/*/*/testing/**/*.ts', 'test/**/*.ts'];
const unitTests = ['{libs/*,apps}/*/src/**/*.{spec,fake}.ts', 'libs/*/*/testing/**/*.ts'];

/** They sync the directory after a rename; all others go through the first. */
const filesThatRename = [
  'libs/core/storage/src/file-system.ts',
  'libs/modules/recipes/src/local-copy.ts',
  'libs/services/run/src/process/files.ts',
];

/** Each of these lets a run pass although a test did not. */
const hiddenFailures = [
  {
    selector:
      'MemberExpression[object.name=/^(describe|it|test)$/][property.name=/^(only|skip|todo)$/], ImportSpecifier[imported.name=/^([fx]describe|[fx]it|xtest)$/]',
    message: 'Select tests with `jest -t`. If a suite needs a tool, use describeWith, which fails in CI without it.',
  },
  {
    selector: "MemberExpression[property.name='retryTimes']",
    message: 'An intermittent failure can be a real bug. Let the test wait for what it needs.',
  },
];

const sizes = (linesMax, functionLinesMax) => ({
  'max-lines': ['error', { max: linesMax, skipBlankLines: true, skipComments: true }],
  'max-lines-per-function': ['error', { max: functionLinesMax, skipBlankLines: true, skipComments: true }],
});

export default tseslint.config(
  { ignores: ['**/dist/', '**/node_modules/', 'data/', 'libs/api/platform-client/src/openapi.ts'] },
  js.configs.recommended,
  {
    files: ['**/*.{js,cjs,mjs}'],
    languageOptions: {
      globals: {
        module: 'readonly',
        require: 'readonly',
        exports: 'readonly',
        process: 'readonly',
        __dirname: 'readonly',
      },
    },
  },
  {
    files: ['test/bench/waits/**'],
    languageOptions: {
      globals: Object.fromEntries(
        ['AbortSignal', 'clearInterval', 'console', 'fetch', 'performance', 'setInterval', 'setTimeout'].map((name) => [
          name,
          'readonly',
        ]),
      ),
    },
  },
  {
    files: ['**/*.{ts,tsx}'],
    extends: [tseslint.configs.recommendedTypeChecked],
    languageOptions: {
      parserOptions: { project: './config/tooling/tsconfig.lint.json', tsconfigRootDir: import.meta.dirname },
    },
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    rules: {
      eqeqeq: ['error', 'always', { null: 'ignore' }],
      'no-console': 'error',
      'no-warning-comments': 'error',
      'max-params': ['error', 5],
      ...sizes(500, 70),
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true, allowDefaultCaseForExhaustiveSwitch: true },
      ],
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true, allowBoolean: true }],
      '@typescript-eslint/require-await': 'off',
      // A union of literals and `string` documents the literals.
      '@typescript-eslint/no-redundant-type-constituents': 'off',
    },
  },
  {
    // It runs in browsers.
    files: ['apps/console/src/**/*.{ts,tsx}'],
    languageOptions: {
      parserOptions: { project: './apps/console/tsconfig.web.json', tsconfigRootDir: import.meta.dirname },
    },
  },
  {
    files: ['{apps,libs/*}/*/src/**/*.ts'],
    ignores: ['**/*.{spec,fake}.ts', ...filesThatRename],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          paths: ['node:fs', 'node:fs/promises'].map((name) => ({
            name,
            importNames: ['rename', 'renameSync'],
            message:
              'A renamed file survives a power cut only after its directory is synced: use replaceFile or renameDurably of libs/core/storage.',
          })),
        },
      ],
    },
  },
  clockRules,
  { files: pureSources, ignores: ['**/*.{spec,fake}.ts'], rules: { ...pureRules, 'max-params': ['error', 4] } },
  {
    files: ['libs/core/storage/src/lmdb/**/*.ts'],
    ignores: ['**/*.{spec,fake}.ts'],
    rules: {
      'no-restricted-syntax': [
        'error',
        {
          selector: "CallExpression[callee.property.name='put']",
          message: 'put() inside transactionSync makes a later close() hang: use putSync().',
        },
      ],
    },
  },
  {
    files: tests,
    rules: {
      ...sizes(800, 300),
      '@typescript-eslint/no-unsafe-assignment': 'off',
      '@typescript-eslint/no-unsafe-member-access': 'off',
      '@typescript-eslint/unbound-method': 'off',
      'no-restricted-syntax': ['error', ...hiddenFailures],
    },
  },
  { files: ['test/**/*.ts', 'apps/cli/src/**/*.ts'], rules: { 'no-console': 'off' } },
  {
    files: ['test/**/*.ts'],
    ignores: ['test/harness/test-process.ts'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          paths: ['node:child_process', 'child_process'].map((name) => ({
            name,
            importNames: ['default', 'spawn', 'fork'],
            message:
              'Use TestProcess of test/harness, which prints the output on failure and kills what a spec leaves behind.',
          })),
        },
      ],
    },
  },
  {
    // A judge that asks the product what is right passes whatever the product does.
    files: ['test/virtual/fleet/{world,judges}/**/*.ts'],
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: '^@corral/(?![^/]+/testing$)|/corral/',
              allowTypeImports: true,
              message:
                'The world and its judges take no rule from the product. Call it from a file in corral/ instead.',
            },
          ],
        },
      ],
    },
  },
  {
    files: unitTests,
    rules: {
      'no-restricted-properties': [
        'error',
        ...['mock', 'unstable_mockModule', 'doMock'].map((property) => ({
          object: 'jest',
          property,
          message: 'Write a class that passes the contract suite of the port, and pass it in.',
        })),
      ],
    },
  },
);
