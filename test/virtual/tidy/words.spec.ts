import { describe, expect, it } from '@jest/globals';
import { filesBelow, readText } from './repository.js';

interface Ban {
  readonly pattern: RegExp;
  readonly instead: string;
  readonly example: string;
  /** The ban applies only to the files that match. Without this pattern, it applies to all. */
  readonly files?: RegExp;
}

const SELF = 'test/virtual/tidy/words.spec.ts';
const CODE = /\.(ts|js|cjs|mjs)$/;
const TEXT = /\.(ts|js|cjs|mjs|json|md|yaml|yml|sh|py|c|java|go|txt|cfg|xml)$|^\.ci\/run$/;

const bans: readonly Ban[] = [
  {
    pattern: /\/(?:home|Users)\/[a-z]\w*\/|\/work\/(?:main|shared)\b|\/tmp\/w\//,
    instead: 'a path from the root of the repository, or a temporary folder made at run time',
    example: '/home/ada/corral',
  },
  {
    pattern: /\b(?:TODO|FIXME|XXX|HACK)\b/,
    instead: 'an issue, or the work itself',
    example: '// TODO: later',
  },
  {
    pattern: /"resolved": "https?:/,
    instead: 'a lock file without download addresses: omit-lockfile-registry-resolved in .npmrc',
    example: '"resolved": "https://registry.example/x.tgz"',
    files: /^package-lock\.json$/,
  },
  {
    pattern: /@ts-(?:ignore|nocheck)\b/,
    instead: '@ts-expect-error with its reason',
    example: '// @ts-ignore',
    // The error in the excepted file exists only in projects that lack an optional peer, so it cannot be expected.
    files: /(?<!^libs\/nest\/src\/microservices\/types)\.(ts|js|cjs|mjs)$/,
  },
  {
    pattern: /\b(?:describe|it|test)\.only\(|\b(?:fdescribe|fit)\(/,
    instead: 'jest -t on the command line',
    example: 'it.only(',
    files: CODE,
  },
  {
    pattern: /\bretryTimes\(/,
    instead: 'a test that waits for what it needs; a flaky test hides a race',
    example: 'jest.retryTimes(3)',
    files: CODE,
  },
  {
    pattern: /\b(?:any|every|no|some)body\b|\bwhoever\b/i,
    instead: 'the actor: leader, follower, client, subscriber, operator, caller',
    example: 'answers whoever asks',
    files: /\.(?:ts|cjs|proto|yaml|md)$/,
  },
  {
    pattern: /\b(?:he|him|his|she|hers)\b/i,
    instead: 'the actor, and "it" or "they"',
    example: 'a caller by his token',
    files: /\.(?:tsx?|cjs|proto|yaml|md)$/,
  },
  {
    pattern: /\b(?:that|which) (?:(?:is|are) none\b|cannot be(?:[,.:;'"`]|$))/,
    instead: '"invalid", or what would be right',
    example: 'a checksum that is none',
    files: /\.(?:tsx?|cjs|proto|yaml|md)$/,
  },
];

describe('words', () => {
  const texts = filesBelow()
    .filter((file) => TEXT.test(file) && file !== SELF)
    .map((file) => ({ file, lines: readText(file).split('\n') }));

  it.each(bans)('$pattern is nowhere: write $instead', ({ pattern, files }) => {
    const found = texts
      .filter(({ file }) => files?.test(file) ?? file !== 'package-lock.json')
      .flatMap(({ file, lines }) =>
        lines.flatMap((line, i) => (pattern.test(line) ? [`${file}:${i + 1}: ${line.trim()}`] : [])),
      );
    expect(found).toEqual([]);
  });

  it.each(bans)('$pattern would be noticed in $example', ({ pattern, example }) => {
    expect(example).toMatch(pattern);
  });
});
