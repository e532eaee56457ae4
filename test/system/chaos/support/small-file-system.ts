/** Mounts a file system of a few megabytes in memory, so that a test can really fill it. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Requirement } from '../../../harness/requirements.js';

/** The suite must be able to mount a file system. Where it cannot, `disk-full.spec.ts` still covers the case with simulated errors. */
export const needsMount: Requirement = () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-mount-'));
  try {
    mount(directory, 1);
    execFileSync('umount', [directory], { stdio: 'ignore' });
    return undefined;
  } catch {
    return 'this process may not mount a file system';
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

function mount(directory: string, sizeMb: number): void {
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${String(sizeMb)}m`, 'corral', directory], { stdio: 'ignore' });
}

/**
 * A small file system that is mounted over a directory. The directory is created if it is missing, and its contents are copied in.
 * `unmount` must be called.
 */
export class SmallFileSystem {
  readonly #directory: string;
  readonly #ballast: string;

  constructor(directory: string, sizes: { readonly sizeMb: number; readonly ballastMb: number }) {
    this.#directory = directory;
    this.#ballast = join(directory, 'ballast');
    const aside = `${directory}-aside`;
    mkdirSync(directory, { recursive: true });
    execFileSync('cp', ['-a', directory, aside]);
    mount(directory, sizes.sizeMb);
    execFileSync('cp', ['-a', `${aside}/.`, directory]);
    rmSync(aside, { recursive: true });
    writeFileSync(this.#ballast, Buffer.alloc(sizes.ballastMb * 1024 * 1024, 1));
  }

  /** Frees space by deleting the ballast file. */
  makeRoom(): void {
    rmSync(this.#ballast);
  }

  unmount(): void {
    execFileSync('umount', [this.#directory]);
  }
}
