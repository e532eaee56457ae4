/**
 * Where a test gets the files that a release has stored. A suite says once how a release stores its data, and what today's build must make
 * of it. The files come from a build of that release, or from a fixture: an archive of what such a build has stored earlier, which saves
 * building and running the release.
 *
 * Stored data ages, because leases, tokens and certificates expire. So the processes that open a fixture run with libfaketime, on a wall
 * clock that continues from the moment at which the fixture was written.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import type { Requirement } from '../../../harness/requirements.js';
import { buildRelease, type BuiltRelease } from '../build-release.js';
import type { Release } from '../releases.js';

const MANIFEST = 'fixture.json';
/** The loader replaces `$LIB` with the directory of the machine's architecture. */
const FAKETIME = {
  LD_PRELOAD: '/usr/$LIB/faketime/libfaketimeMT.so.1',
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  NO_FAKE_STAT: '1',
};

export interface Origin {
  readonly release: Release;
  /** Set if the release's programs may run beside today's. */
  readonly beside?: () => BuiltRelease;
  /**
   * Fills an empty directory with the release's files. `store` writes them with the release's build, stops all that it has started, and
   * returns what the tests need to know about them, as JSON values.
   */
  fill<Notes>(name: string, directory: string, store: (built: BuiltRelease) => Promise<Notes>): Promise<Notes>;
}

interface Manifest<Notes> {
  readonly writtenAtMs: number;
  readonly directory: string;
  readonly notes: Notes;
}

const fixtureOf = (release: Release, name: string): string =>
  join(repositoryRoot(), 'test/system/compatibility/stored/fixtures', release, `${name}.tar.gz`);

export const needsFaketime: Requirement = () => {
  const { stdout } = spawnSync('date', ['+%Y'], {
    env: { ...process.env, ...FAKETIME, FAKETIME: '2001-06-01 00:00:00' },
  });
  return String(stdout).trim() === '2001' ? undefined : "libfaketime is missing (Debian's package libfaketime)";
};

/** libfaketime leaves two files of shared memory behind for each process that is killed. */
export function removeFaketimeFiles(): void {
  for (const name of readdirSync('/dev/shm')) {
    const pid = /faketime_(?:sem|shm)_(\d+)$/.exec(name)?.[1];
    if (pid !== undefined && !existsSync(`/proc/${pid}`)) rmSync(join('/dev/shm', name), { force: true });
  }
}

/** The release stores its files now. */
export function fromBuild(release: Release, built: () => BuiltRelease, runsBeside: boolean): Origin {
  return { release, ...(runsBeside && { beside: built }), fill: (_name, _directory, store) => store(built()) };
}

/** The release stores its files now, and they replace its fixtures. */
export function intoFixtures(release: Release): Origin {
  return {
    release,
    async fill(name, directory, store) {
      const notes = await store(await buildRelease(release, 'locked'));
      writeFileSync(join(directory, MANIFEST), JSON.stringify({ writtenAtMs: Date.now(), directory, notes }));
      const archive = fixtureOf(release, name);
      mkdirSync(dirname(archive), { recursive: true });
      execFileSync('tar', [
        '-czf',
        archive,
        '--sparse',
        '--warning=no-file-ignored',
        '--numeric-owner',
        '--owner=0',
        '--group=0',
        '-C',
        directory,
        '.',
      ]);
      return notes;
    },
  };
}

/** The files come from the fixtures. Until the next `fill`, every process that the spec starts has the fixture's time. */
export function fromFixtures(release: Release): Origin {
  return {
    release,
    async fill<Notes>(name: string, directory: string): Promise<Notes> {
      execFileSync('tar', ['-xzpf', fixtureOf(release, name), '--no-same-owner', '-C', directory]);
      const manifest = JSON.parse(readFileSync(join(directory, MANIFEST), 'utf8')) as Manifest<Notes>;
      movePaths(manifest.directory, directory);
      const offsetS = Math.ceil((manifest.writtenAtMs - Date.now()) / 1000);
      Object.assign(process.env, FAKETIME, { FAKETIME: `${offsetS < 0 ? '' : '+'}${offsetS}` });
      return JSON.parse(JSON.stringify(manifest.notes).replaceAll(manifest.directory, directory)) as Notes;
    },
  };
}

/** Text files such as a cluster's `env` name their directory, so they are changed as an operator would after a move. */
function movePaths(from: string, directory: string): void {
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(entry.parentPath, entry.name);
    const bytes = readFileSync(file);
    if (bytes.includes(from) && !bytes.includes(0)) writeFileSync(file, bytes.toString().replaceAll(from, directory));
  }
}
