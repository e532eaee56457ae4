/** The examples of the manual and of the package READMEs work as they are printed. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PYTHON } from '../programs/foreign/support/tools.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, type Requirement } from '../../harness/requirements.js';
import { hasOwnNetwork, OWN_NETWORK } from './quick-start/quick-start-script.js';
import { type Example, examplesOf } from './examples.js';
import { PAGE_MS_MAX, runExamples } from './run-examples.js';

/** Pages that another test runs. */
const ELSEWHERE = [
  'apps/demo/README.md',
  'docs/backup.md',
  'docs/deploy.md',
  'docs/failover.md',
  'docs/migrate.md',
  'docs/security.md',
];
/** Pages that start nginx, which cannot switch to its workers' user in a user namespace. */
const AS_ROOT = ['docs/run.md'];
const TIMEOUT_MS = PAGE_MS_MAX + 20_000;

const inRoot = (path: string): string => join(repositoryRoot(), path);
const below = (folder: string): string[] => readdirSync(inRoot(folder)).map((name) => `${folder}/${name}`);
const examplesIn = (page: string): Example[] => examplesOf(readFileSync(inRoot(page), 'utf8'));

const readmes = ['apps', 'libs'].flatMap(below).map((home) => `${home}/README.md`);
const pages = ['README.md', ...below('docs'), ...readmes]
  .filter((page) => page.endsWith('.md') && !ELSEWHERE.includes(page) && existsSync(inRoot(page)))
  .filter((page) => examplesIn(page).length > 0);

const needs =
  (name: string, program: string, ...options: string[]): Requirement =>
  () =>
    spawnSync(program, options).status === 0 ? undefined : `${name} is missing`;

const requirements: readonly Requirement[] = [
  () => (hasOwnNetwork() ? undefined : 'a private network namespace is unavailable (Linux: unshare, ip)'),
  needs('curl', 'curl', '--version'),
  needs('openssl', 'openssl', 'version'),
  needs('haproxy', 'haproxy', '-v'),
  needs('nginx', 'nginx', '-v'),
  () => (process.getuid?.() === 0 ? undefined : 'nginx requires root'),
  needs('kazoo', PYTHON, '-c', 'import kazoo'),
];

describeWith('the examples of', requirements, () => {
  it.each(pages)(
    '%s work',
    async (page) => {
      const isolation = OWN_NETWORK.filter((word) => word !== '--map-root-user' || !AS_ROOT.includes(page));
      expect(await runExamples(examplesIn(page), { startsServer: true, isolation })).toBeUndefined();
    },
    TIMEOUT_MS,
  );

  it.each([
    ['a failing command', '```sh\nfalse\ntrue\n```'],
    ['a program that throws', "```ts\nthrow new Error('no');\n```"],
    ['other output', '```sh\necho 1\n```\n\n```text\n2\n```'],
    ['a program with other output', '```ts\nconsole.log(1);\n```\n\n```text\n2\n```'],
  ])('a page with %s fail', async (_fault, page) => {
    expect(await runExamples(examplesOf(page), { startsServer: false })).toContain('the block at line 1 failed');
  });
});
