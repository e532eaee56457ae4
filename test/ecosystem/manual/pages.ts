/** Which pages of a manual run on their own, and what they need. */
import { spawnSync } from 'node:child_process';
import { basename } from 'node:path';
import { PYTHON } from '../programs/foreign/support/tools.js';
import type { Requirement } from '../../harness/requirements.js';
import { hasOwnNetwork, OWN_NETWORK } from './quick-start/quick-start-script.js';
import { type Example, examplesOf } from './examples.js';
import { PAGE_MS_MAX, runExamples } from './run-examples.js';

/** Pages that need more than one fresh server. `guides/` and other tests follow them. */
const ELSEWHERE = [
  'apps/demo/README.md',
  'docs/operations/backup.md',
  'docs/operations/set-up.md',
  'docs/guide/database-failover.md',
  'docs/integrations/zookeeper.md',
  'docs/operations/access.md',
  'docs/operations/monitoring.md',
  'docs/operations/upgrade.md',
  ...['backups', 'ensembles', 'security'].map((name) => `docs/reference/${name}.md`),
];
/** The examples of generated pages are fragments from doc comments, which are only compiled. */
const GENERATED = '<!-- Generated';
const MANUAL_PAGE = /^(?:docs\/.*\.md|(?:(?:apps|libs(?:\/[^/]+)?)\/[^/]+\/)?README\.md)$/;

export const PAGE_TIMEOUT_MS = PAGE_MS_MAX + 20_000;

const needs =
  (name: string, program: string, ...options: string[]): Requirement =>
  () =>
    spawnSync(program, options).status === 0 ? undefined : `${name} is missing`;

export const PAGE_REQUIREMENTS: readonly Requirement[] = [
  () => (hasOwnNetwork() ? undefined : 'a private network namespace is unavailable (Linux: unshare, ip)'),
  needs('curl', 'curl', '--version'),
  needs('openssl', 'openssl', 'version'),
  needs('haproxy', 'haproxy', '-v'),
  needs('nginx', 'nginx', '-v'),
  () => (process.getuid?.() === 0 ? undefined : 'nginx requires root'),
  needs('kazoo', PYTHON, '-c', 'import kazoo'),
];

/** Returns the pages among these files that have examples, each with its examples. */
export function pagesAmong(files: readonly string[], read: (file: string) => string): [string, Example[]][] {
  return files
    .filter((file) => MANUAL_PAGE.test(file) && !ELSEWHERE.includes(file) && !read(file).startsWith(GENERATED))
    .map((page): [string, Example[]] => [page, examplesOf(read(page))])
    .filter(([, examples]) => examples.length > 0);
}

/** Runs a page against a fresh server of today's build. Resolves with a description of the first failure, or with `undefined`. */
export function runPage(page: string, examples: readonly Example[]): Promise<string | undefined> {
  // The guide to `corral run` starts nginx, which cannot switch to its workers' user in a user namespace.
  const isolation = OWN_NETWORK.filter((word) => word !== '--map-root-user' || basename(page) !== 'run.md');
  const serverVariables =
    page === 'docs/guide/secrets.md' ? 'CORRAL_CONFIG_KEYS="key-1:$(openssl rand -base64 32)"' : '';
  return runExamples(examples, { startsServer: true, serverVariables, isolation });
}

/** first-pages.spec.ts runs these pages, so that they can be run alone. */
export const FIRST_PAGES = ['README.md', 'docs/guide/run.md'];
