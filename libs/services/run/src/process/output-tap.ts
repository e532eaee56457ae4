import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { StringDecoder } from 'node:string_decoder';
import { openPipe } from './output-files.js';
import type { OutputTail } from './output-tail.js';

/** Bounds the wait for a daemon that has inherited the pipe. */
const FLUSH_MS_MAX = 1000;

/** Passes one output stream of a child on unchanged, and keeps its end. */
export class OutputTap {
  readonly #pipe = openPipe();
  readonly #target: NodeJS.WriteStream;
  readonly #tail: OutputTail;
  #source: Readable | undefined;

  constructor(target: NodeJS.WriteStream, tail: OutputTail) {
    this.#target = target;
    this.#tail = tail;
  }

  /** For the `stdio` of the child. */
  get stdio(): number | 'pipe' {
    return this.#pipe?.writeEnd ?? 'pipe';
  }

  /** Call it after the spawn, with the child's stream if it has one. */
  start(stream: Readable | null | undefined): void {
    if (this.#pipe !== undefined) closeSync(this.#pipe.writeEnd);
    this.#source = this.#pipe ? new Socket({ fd: this.#pipe.readEnd, writable: false }) : (stream ?? undefined);
    const decoder = new StringDecoder();
    this.#source?.on('data', (chunk: Buffer) => this.#tail.add(decoder.write(chunk)));
    this.#source?.on('error', () => undefined).pipe(this.#target, { end: false });
  }

  /** Passes on what an exited child has left in the pipe, however slow the reader is, and closes the pipe. */
  async close(): Promise<void> {
    const source = this.#source;
    if (source === undefined) return;
    source.unpipe(this.#target);
    source.on('data', (chunk: Buffer) => this.#target.write(chunk)).resume();
    await finished(source, { signal: AbortSignal.timeout(FLUSH_MS_MAX) }).catch(() => undefined);
    source.destroy();
  }
}
