import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tokenFromFile } from './token-from-file.js';

let directory: string;
let file: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-token-'));
  file = join(directory, 'token');
});
afterEach(() => rmSync(directory, { recursive: true }));

function write(path: string, content: string | Buffer, ageSeconds = 0): void {
  writeFileSync(path, content);
  utimesSync(path, Date.now() / 1000 - ageSeconds, Date.now() / 1000 - ageSeconds);
}

it.each([
  ['a token of the same length', 'token-new', 0, 'token-new'],
  ['a shorter token with a line end', 'new\n', 0, 'new'],
  ['a shorter token that has stayed', 'new', 5, 'new'],
  ['the beginning of a token', 'token-n', 0, 'token-old'],
  ['nothing', '', 5, 'token-old'],
  ['other text', 'permission denied\n', 5, 'token-old'],
])('reads a file that is replaced by %s', (_name, content, ageSeconds, expected) => {
  write(file, 'token-old', 60);
  const token = tokenFromFile(file);
  expect(token()).toBe('token-old');
  write(file, content, ageSeconds);
  expect(token()).toBe(expected);
});

it('keeps the token while the file is missing', () => {
  write(file, 'old');
  const token = tokenFromFile(file);
  rmSync(file);
  expect(token()).toBe('old');
  write(file, 'new');
  expect(token()).toBe('new');
});

it('follows the symbolic link that Kubernetes swaps', () => {
  const project = (version: string): void => {
    mkdirSync(join(directory, version));
    write(join(directory, version, 'token'), version, 60);
    symlinkSync(version, join(directory, 'next'));
    renameSync(join(directory, 'next'), join(directory, '..data'));
  };
  project('one');
  symlinkSync('..data/token', file);
  const token = tokenFromFile(file);
  expect(token()).toBe('one');
  project('two');
  expect(token()).toBe('two');
});

it('requires a token at first, and does not quote the path', () => {
  expect(() => tokenFromFile(file)).toThrow(/^tokenFile must be a readable file in UTF-8 with the token$/);
  write(file, '\n');
  expect(() => tokenFromFile(file)).toThrow('token must be one word');
});
