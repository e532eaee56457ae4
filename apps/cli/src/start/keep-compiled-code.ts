import { mkdirSync } from 'node:fs';
import * as nodeModule from 'node:module';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { crc32 } from 'node:zlib';
import { CompiledCode } from './compiled-code.js';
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
  new CompiledCode(directory).keep(file, { savesOnlyAtExit: program === 'supervisor' });
}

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
