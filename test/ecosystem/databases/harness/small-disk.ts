import { spawnSync } from 'node:child_process';
import { rmdirSync, statfsSync } from 'node:fs';
import { makeHome } from './host.js';
import { run } from './processes.js';

const SIZE = 'size=1g';

const mount = (directory: string): boolean =>
  spawnSync('mount', ['-t', 'tmpfs', '-o', `${SIZE},mode=755`, 'corral-test', directory]).status === 0;
const unmount = (directory: string): unknown => spawnSync('umount', ['--lazy', directory]);

export function whyNoSmallDisk(): string | undefined {
  const directory = makeHome();
  const isMounted = mount(directory);
  if (isMounted) unmount(directory);
  rmdirSync(directory);
  return isMounted ? undefined : 'a full disk requires the permission to mount a tmpfs';
}

/** A file system of its own at an empty directory, if mounting is permitted. */
export class SmallDisk {
  readonly #directory: string;
  #isMounted: boolean;

  constructor(directory: string) {
    this.#directory = directory;
    this.#isMounted = mount(directory);
  }

  /** Shrinks it to what it holds. */
  async fill(): Promise<void> {
    const { bfree, blocks, bsize } = statfsSync(this.#directory);
    // A file that is being written may have grown meanwhile.
    await this.#resize(`size=${(blocks - bfree) * bsize + 2 ** 20}`);
  }

  free(): Promise<void> {
    return this.#resize(SIZE);
  }

  async #resize(size: string): Promise<void> {
    if (!this.#isMounted) throw new Error(`${this.#directory} is not a file system of its own`);
    await run(['mount', '-o', `remount,${size}`, this.#directory]);
  }

  /** Its files are lost. */
  remove(): void {
    if (this.#isMounted) unmount(this.#directory);
    this.#isMounted = false;
  }
}
