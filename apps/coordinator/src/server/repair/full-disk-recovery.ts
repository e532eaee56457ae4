/**
 * A member stops writing when a write fails, because it no longer knows what is on its disk. A full disk is the one such fault that passes
 * without a repair, so the member then waits for room and opens its files again. That is a restart within the process: it recovers the log
 * and replays it, while the ports stay open, so that the status can name the disk meanwhile.
 */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Backoff, type Logger } from '@corral/primitives';
import { isDiskFullError } from '@corral/storage';
import { diskSpaceOf, FREE_BYTES_MIN } from '../files/disk-space.js';
import type { StorageLayout } from '../files/storage-layout.js';
import type { ServedMember } from '../member/served-member.js';

const CHECK_BACKOFF = { minMs: 1000, maxMs: 10_000 };

export interface FullDiskRecoveryInputs {
  readonly member: Pick<ServedMember, 'failure' | 'reopen'>;
  readonly hasRoom: () => Promise<boolean>;
  /** Called if the files cannot be opened again, which leaves the server without any data to serve. */
  readonly fatal: (error: Error) => void;
  readonly logger: Logger;
}

export class FullDiskRecovery {
  readonly #backoff = new Backoff(CHECK_BACKOFF, () => 1);
  #dueAtMs: number | undefined;
  #attempt: Promise<void> | undefined;

  constructor(private readonly inputs: FullDiskRecoveryInputs) {}

  /** Looks for room if the member has stopped for lack of it. `nowMs` is monotonic. */
  tick(nowMs: number): void {
    const { failure } = this.inputs.member;
    if (failure === undefined || this.#attempt !== undefined || !isDiskFullError(failure)) return;
    this.#dueAtMs ??= nowMs + this.#backoff.nextDelayMs();
    if (nowMs < this.#dueAtMs) return;
    this.#attempt = this.#reopenIfRoom()
      .catch(this.inputs.fatal)
      .finally(() => (this.#attempt = this.#dueAtMs = undefined));
  }

  /** Resolves when no attempt is under way, so that the member can be stopped. */
  async idle(): Promise<void> {
    await this.#attempt;
  }

  async #reopenIfRoom(): Promise<void> {
    const { hasRoom, logger, member } = this.inputs;
    if (!(await hasRoom())) return;
    await member.reopen();
    this.#backoff.reset();
    logger('info', 'reopened tree and log, because the disk has room again');
  }
}

/** Tries a write beside the tree and beside the log, because a quota does not show in the free space of the file system. */
export async function hasRoom({ homeDirectory, logDirectory, treeFile }: StorageLayout): Promise<boolean> {
  const disks = diskSpaceOf({ dataDirectory: homeDirectory, logDirectory });
  if (disks.some(({ freeBytes }) => freeBytes < FREE_BYTES_MIN)) return false;
  for (const probe of [`${treeFile}.probe`, join(logDirectory, 'space.probe')]) {
    try {
      await writeFile(probe, Buffer.alloc(FREE_BYTES_MIN), { flush: true });
    } catch {
      return false;
    } finally {
      await rm(probe, { force: true });
    }
  }
  return true;
}
