import type { Timers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { offLoop } from '@corral/timing';
import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

export interface LocalCopyParts<T> {
  readonly store: Pick<FileCopy, 'name' | 'read' | 'write'>;
  /** What is copied, for the log. */
  readonly subject: string;
  readonly encode: (value: T) => Uint8Array | string;
  /** Decodes the stored bytes. @throws Error saying why the bytes are not usable */
  readonly decode: (bytes: Buffer) => T;
  /** A value with the fingerprint of the one that was written last is not written again. */
  readonly fingerprint?: (value: T) => string;
  /** With timers, a value that changes all the time is written at most once a second. */
  readonly timers?: Timers;
  readonly logger: Logger;
}

const WRITE_INTERVAL_MS = 1000;

/**
 * Stores the last known state of something, so that a process can start during an outage. Failures are logged and never thrown, because a
 * process also works without its copy.
 */
export class LocalCopy<T> {
  readonly #parts: LocalCopyParts<T>;
  #wanted: (() => T) | undefined;
  /** At most one of `#timer` and `#writing` is set. */
  #timer: unknown;
  #writing: Promise<void> | undefined;
  #nextAtMs = -Infinity;
  #fingerprint: string | undefined;
  #isFailing = false;

  constructor(parts: LocalCopyParts<T>) {
    this.#parts = parts;
  }

  /** Whether the last write has failed. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** Reads the copy. It returns `undefined` if the copy is missing or damaged. */
  async read(): Promise<T | undefined> {
    const { decode, logger, store, subject } = this.#parts;
    try {
      const bytes = await store.read();
      return bytes && decode(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength));
    } catch (error) {
      logger('warn', `failed to read local copy of ${subject}`, { copy: store.name, error: String(error) });
      return undefined;
    }
  }

  /**
   * Writes the value in the background. `value` is called only when the write begins, so that not every change has to copy a large list.
   */
  save(value: () => T): void {
    this.#wanted = value;
    if (this.#timer !== undefined || this.#writing !== undefined) return;
    const { timers } = this.#parts;
    const waitMs = this.#nextAtMs - (timers?.nowMs() ?? 0);
    if (waitMs > 0) this.#timer = timers?.setTimeout(() => this.#start(), Math.ceil(waitMs));
    else this.#start();
  }

  /** Resolves when what was saved last is on disk. */
  async flush(): Promise<void> {
    while (this.#writing !== undefined || this.#wanted !== undefined) await (this.#writing ?? this.#start());
  }

  #start(): void {
    const { timers } = this.#parts;
    const wanted = this.#wanted!;
    timers?.clearTimeout(this.#timer);
    this.#timer = this.#wanted = undefined;
    if (timers !== undefined) this.#nextAtMs = timers.nowMs() + WRITE_INTERVAL_MS;
    this.#writing = this.#write(wanted()).then(() => {
      this.#writing = undefined;
      if (this.#wanted !== undefined) this.save(this.#wanted);
    });
  }

  async #write(value: T): Promise<void> {
    const { encode, logger, store, subject } = this.#parts;
    const fingerprint = this.#parts.fingerprint?.(value);
    if (fingerprint !== undefined && fingerprint === this.#fingerprint) return;
    try {
      const bytes = encode(value);
      await store.write(typeof bytes === 'string' ? Buffer.from(bytes) : bytes);
      this.#fingerprint = fingerprint;
      this.#isFailing = false;
    } catch (error) {
      const level = this.#isFailing ? 'debug' : 'warn';
      this.#isFailing = true;
      logger(level, `failed to save local copy of ${subject}`, { copy: store.name, error: String(error) });
    }
  }
}

/** Only the owner may read it: a configuration may hold secrets. */
const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;

/** Keeps a local copy in a file. After a crash at any moment the file holds the old copy or the new one. */
export class FileCopy {
  readonly name: string;

  constructor(file: string) {
    this.name = file;
  }

  async read(): Promise<Uint8Array | undefined> {
    try {
      return await offLoop(readFile(this.name));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
  }

  async write(bytes: Uint8Array): Promise<void> {
    await mkdir(dirname(this.name), { recursive: true, mode: DIRECTORY_MODE });
    // The process id keeps two programs that share a folder by mistake from writing into one file.
    const fresh = `${this.name}.${process.pid}.new`;
    // Exclusive: a file or a link that someone else put there would expose the content.
    await rm(fresh, { force: true });
    const file = await open(fresh, 'wx', FILE_MODE);
    try {
      await file.writeFile(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(fresh, this.name);
    await syncDirectory(dirname(this.name));
  }
}

/** Makes the names in a directory durable. Windows cannot open directories and needs no sync of them. */
async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
