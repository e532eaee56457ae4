/** Makes a disk fail on demand. It compiles the library faults.c, and steers it through a control file. */
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Requirement } from '../../../harness/requirements.js';
import { repositoryRoot } from '../../../harness/repository.js';

/** Writes either work, or fail with ENOSPC or EIO. */
export type WriteFault = 'none' | 'no-space' | 'io-error';

/** Syncs either work, fail always or once with EIO, or block until the fault is lifted. */
export type SyncFault = 'none' | 'io-error' | 'io-error-once' | 'freeze';

/** The faults to inject. */
export interface Faults {
  readonly writes?: WriteFault;
  readonly syncs?: SyncFault;
  /** The number of bytes that still fit. By default there is no limit. */
  readonly bytesLeft?: number;
  /** The faults affect only files whose path contains this text. By default they affect all regular files. */
  readonly pathPart?: string;
}

const WRITE_LETTER: Record<WriteFault, string> = { none: '-', 'no-space': 'S', 'io-error': 'E' };
const SYNC_LETTER: Record<SyncFault, string> = { none: '-', 'io-error': 'E', 'io-error-once': '1', freeze: 'F' };
const CONTROL_BYTES = 320;
const BUDGET_AT = 8;
const FAILED_AT = 16;
const PATH_AT = 64;

/** The suite needs a C compiler, and Linux to preload the library. */
export const needsFaultyDisk: Requirement = () => {
  if (process.platform !== 'linux') return 'faults.c is for Linux';
  try {
    execFileSync('cc', ['--version'], { stdio: 'ignore' });
    return undefined;
  } catch {
    return 'cc is missing (Debian: apt-get install gcc libc6-dev)';
  }
};

/** The disk of one server. */
export class FaultyDisk {
  /** The environment that the server must be started with. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #directory: string;
  readonly #controlFile: string;

  constructor() {
    this.#directory = mkdtempSync(join(tmpdir(), 'corral-faults-'));
    const library = join(this.#directory, 'faults.so');
    const source = join(repositoryRoot(), 'test/system/chaos/faults/faults.c');
    execFileSync('cc', ['-shared', '-fPIC', '-O2', '-o', library, source, '-ldl']);
    this.#controlFile = join(this.#directory, 'control');
    writeFileSync(this.#controlFile, Buffer.alloc(CONTROL_BYTES));
    // Node must not use io_uring, because its calls bypass the preloaded library.
    this.environment = { LD_PRELOAD: library, CHAOS_FAULTS: this.#controlFile, UV_USE_IO_URING: '0' };
    this.lift();
  }

  /** Makes the disk fail from the next call on. */
  set({ writes = 'none', syncs = 'none', bytesLeft = -1, pathPart = '' }: Faults): void {
    const control = readFileSync(this.#controlFile);
    // The path is written first, so that the fault cannot hit other files in the meantime.
    control.fill(0, PATH_AT).write(pathPart, PATH_AT);
    control.writeBigInt64LE(BigInt(bytesLeft), BUDGET_AT);
    control.write(WRITE_LETTER[writes] + SYNC_LETTER[syncs], 0, 'latin1');
    const file = openSync(this.#controlFile, 'r+');
    try {
      writeSync(file, control, PATH_AT, CONTROL_BYTES - PATH_AT, PATH_AT);
      writeSync(file, control, 0, FAILED_AT, 0);
    } finally {
      closeSync(file);
    }
  }

  /** Lets the disk work again. */
  lift(): void {
    this.set({});
  }

  /** The number of calls that have failed so far. Tests check it, because a fault that never struck proves nothing. */
  get failedCount(): number {
    return Number(readFileSync(this.#controlFile).readBigInt64LE(FAILED_AT));
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
