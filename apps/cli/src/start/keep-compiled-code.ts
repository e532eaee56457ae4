import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import * as nodeModule from 'node:module';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { type ChunkFunction, ChunkLoader } from './chunk-loader.js';
import type { Program } from './program.js';

/**
 * Keeps the compiled code of everything that is loaded from now on for later starts. The bundle does not use the cache of Node.js 22 and
 * later, because that lacks the functions that are compiled at their first call, and is not written by a server that is killed.
 */
export function keepCompiledCode(program: Program): void {
  if (process.env['NODE_DISABLE_COMPILE_CACHE'] !== undefined) return;
  const { enableCompileCache } = nodeModule as { readonly enableCompileCache?: () => void };
  const file = fileURLToPath(import.meta.url);
  if (!file.endsWith('.cjs')) {
    enableCompileCache?.();
    return;
  }
  // V8 accepts only what the same V8 has compiled, with the same flags.
  const flags = crc32(JSON.stringify([process.execArgv, process.env['NODE_OPTIONS']])).toString(16);
  const directory = openDirectory(dirname(file), join(`${process.version}-${process.arch}-${flags}`, program));
  if (directory === undefined) return;
  const code = new CompiledCode(directory);
  code.keep({ savesOnlyAtExit: program === 'supervisor' });
  const loader = new ChunkLoader(file, (chunk) => code.compile(chunk));
  loader.install();
  if (program !== 'command') return;
  loader.deferImports();
  setTimeout(() => loader.loadDeferredImports(), DEFER_MS).unref();
}

/** A command that runs for longer, such as a failover agent, loads the rest then, because an upgrade may replace the files under it. */
const DEFER_MS = 2000;

/** Beside the program, so that it goes with it; an image has it there. Users who may not write there have their own. */
function openDirectory(programs: string, place: string): string | undefined {
  const homes = [
    () => join(programs, 'compiled'),
    // Throws for a user without a name and a home, as containers have them.
    () => join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'corral'),
  ];
  for (const home of homes) {
    try {
      const directory = join(home(), place);
      mkdirSync(directory, { recursive: true });
      return directory;
    } catch {
      // Not writable: the next one may be.
    }
  }
  return undefined;
}

/** By then a server has run most of what a start needs. Shorter commands save what they have when they end. */
const SAVE_AFTER_MS = 10_000;
/** Between two files, requests get their turn. */
const SAVE_INTERVAL_MS = 100;
const CHECKSUM_BYTES = 4;

/** Compiled code of the program's own files, `.cjs`. Their names have a hash of their content, so that a file here never fits another one. */
class CompiledCode {
  readonly #directory: string;
  /** What is to be saved, by the file it goes to. */
  readonly #unsaved = new Map<string, Script>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Saves what is compiled from now on. Saving takes memory that the process does not get back. */
  keep({ savesOnlyAtExit = false } = {}): void {
    process.once('exit', () => {
      for (const place of [...this.#unsaved.keys()]) this.#save(place);
    });
    if (!savesOnlyAtExit) setTimeout(() => this.#saveOneByOne(), SAVE_AFTER_MS).unref();
  }

  compile(file: string): ChunkFunction {
    const place = join(this.#directory, `${basename(file)}.bin`);
    const cachedData = readChecked(place);
    // The files are ASCII.
    const source = `(function (exports, require, module, __filename, __dirname) { ${readFileSync(file, 'latin1')}\n})`;
    const script = new Script(source, { filename: file, ...(cachedData && { cachedData }) });
    if (cachedData === undefined || script.cachedDataRejected === true) this.#unsaved.set(place, script);
    return script.runInThisContext() as ChunkFunction;
  }

  #saveOneByOne(): void {
    const [place] = this.#unsaved.keys();
    if (place === undefined) return;
    this.#save(place);
    setTimeout(() => this.#saveOneByOne(), SAVE_INTERVAL_MS).unref();
  }

  #save(place: string): void {
    const code = this.#unsaved.get(place)?.createCachedData();
    this.#unsaved.delete(place);
    if (code === undefined) return;
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32LE(crc32(code));
    try {
      writeFileSync(place, Buffer.concat([checksum, code]));
    } catch {
      // A full disk or a read-only one: the next start compiles again.
    }
  }
}

/** V8 trusts what it is given. A power cut may have left a part of the file, and another process may be writing it. */
function readChecked(place: string): Buffer | undefined {
  try {
    const bytes = readFileSync(place);
    const code = bytes.subarray(CHECKSUM_BYTES);
    return bytes.readUInt32LE() === crc32(code) ? code : undefined;
  } catch {
    return undefined;
  }
}
