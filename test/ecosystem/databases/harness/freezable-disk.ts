import { spawnSync } from 'node:child_process';
import { rmSync, statfsSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeHome } from './host.js';
import { run } from './processes.js';

const SIZE_BYTES = 2 ** 30;

const succeeds = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;

export function whyNoFreezableDisk(): string | undefined {
  const directory = makeHome();
  const disk = new FreezableDisk(directory);
  const canFreeze = disk.isMounted && succeeds('fsfreeze', '--freeze', directory);
  disk.remove();
  rmSync(directory, { recursive: true });
  return canFreeze ? undefined : 'a hung disk requires mkfs.ext4, fsfreeze and the permission to mount a loop device';
}

/** An ext4 file system of its own at an empty directory, if mounting is permitted. Unlike a tmpfs, it can stop answering. */
export class FreezableDisk {
  readonly #directory: string;
  #isMounted: boolean;

  constructor(directory: string) {
    this.#directory = directory;
    const image = `${directory}.img`;
    writeFileSync(image, '');
    truncateSync(image, SIZE_BYTES);
    this.#isMounted =
      succeeds('mkfs.ext4', '-q', '-m', '0', image) && succeeds('mount', '-o', 'loop', image, directory);
    rmSync(image);
  }

  get isMounted(): boolean {
    return this.#isMounted;
  }

  /** Makes every write to the disk wait in the kernel until `thaw`. */
  async freeze(): Promise<void> {
    await run(['fsfreeze', '--freeze', this.#own]);
  }

  thaw(): void {
    if (this.#isMounted) succeeds('fsfreeze', '--unfreeze', this.#directory);
  }

  /** Takes up the free space of the disk, except for `leftBytes`. */
  async fill(leftBytes = 2 ** 20): Promise<void> {
    const { bavail, bsize } = statfsSync(this.#own);
    await run(['fallocate', '--length', String(bavail * bsize - leftBytes), join(this.#own, 'ballast')]);
  }

  async free(): Promise<void> {
    rmSync(join(this.#own, 'ballast'), { force: true });
  }

  /** Without the mount, the directory would name the file system of the machine. */
  get #own(): string {
    if (!this.#isMounted) throw new Error(`${this.#directory} is not a file system of its own`);
    return this.#directory;
  }

  /** Removes the disk with all its files. */
  remove(): void {
    this.thaw();
    if (this.#isMounted) succeeds('umount', '--lazy', this.#directory);
    this.#isMounted = false;
  }
}
