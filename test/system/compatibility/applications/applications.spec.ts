/**
 * Small programs use the client in the untidy ways that people do. Each runs with the libraries of the last release and
 * with today's, and its user must see the same: it starts, its work runs as often, its hooks run, and it exits.
 *
 * A program's first lines say what it sees. Change one only by an upgrade step of the changelog.
 */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { startCorral, TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { until } from '../../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../e2e/platform/platform-process.js';
import { buildRelease } from '../build-release.js';
import { LAST_RELEASE } from '../releases.js';

const SOURCES = join(repositoryRoot(), 'test/system/compatibility/applications/programs');
const BUILDS = [LAST_RELEASE, 'today'];
const RUN_MS_MAX = 90_000;

const programs = readdirSync(SOURCES).flatMap((file) => {
  const header = /^\/\/ Sees( \(quick\))?: (.*)/m.exec(readFileSync(join(SOURCES, file), 'utf8'));
  if (header === null || (process.env['CORRAL_APPLICATIONS'] === 'quick' && header[1] === undefined)) return [];
  return { file, sees: header[2]!.split('; ') };
});

const home = mkdtempSync(join(tmpdir(), 'corral-applications-'));
const ends: (() => unknown)[] = [() => rmSync(home, { recursive: true })];
let url: string;

beforeAll(async () => {
  for (const build of BUILDS) {
    const root = build === 'today' ? repositoryRoot() : (await buildRelease(build, 'locked')).directory;
    cpSync(SOURCES, join(home, build), { recursive: true });
    symlinkSync(join(root, 'node_modules'), join(home, build, 'node_modules'));
  }
  const server = await startCorral();
  ends.push(() => server.stop('SIGKILL'));
  const commandLine = ['platform', '--server', `127.0.0.1:${server.clientPort}`];
  const platform = await PlatformProcess.start({ commandLine, environment: ANY_PORTS });
  ends.push(() => platform.stop('SIGKILL'));
  ({ url } = platform);
  await until(
    'the platform is ready',
    () => fetch(`${url}/health/ready`),
    ({ ok }) => ok,
  );
}, 600_000);

afterAll(async () => {
  for (const end of ends.reverse()) await end();
});

it.each(programs)('$file shows its user the same with both builds', async ({ file, sees }) => {
  const outcomes = BUILDS.map(async (build) => {
    const environment = { CORRAL_URL: url, NAME: `${file.replace('.mjs', '')}-${build}` };
    const program = new TestProcess(process.execPath, [file], { cwd: join(home, build), environment });
    const { code } = await program.ended(RUN_MS_MAX);
    return { build, code, sees: program.lines.flatMap((line) => /^sees (.*)/.exec(line)?.[1] ?? []) };
  });
  expect(await Promise.all(outcomes)).toEqual(BUILDS.map((build) => ({ build, code: 0, sees })));
});
