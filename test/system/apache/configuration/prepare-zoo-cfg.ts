import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes a zoo.cfg whose directories are on this machine, with a `myid` for its first member. Returns its name. */
export function prepareZooCfg(directory: string, text: string): string {
  const data = join(directory, 'data');
  mkdirSync(data, { recursive: true });
  const id = /^\s*server\.(\d+)/m.exec(text)?.[1];
  if (id !== undefined) writeFileSync(join(data, 'myid'), `${id}\n`);
  const file = join(directory, 'zoo.cfg');
  const local = text
    .replace(/^(\s*dataDir\s*[=:]).*$/gm, `$1${data}`)
    .replace(/^(\s*dataLogDir\s*[=:]).*$/gm, `$1${join(directory, 'log')}`);
  writeFileSync(file, local);
  return file;
}
