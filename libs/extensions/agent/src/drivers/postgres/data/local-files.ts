/**
 * `pg_rewind` and `pg_basebackup` replace everything in a data directory with the primary's files, including keys and settings that belong
 * to this host. Extensions and commands can name files too, so no list of settings would be complete. Instead, every word of the server's
 * configuration that leads to a file in the data directory marks that file as local, together with the folder that it is in.
 */
import { unlessUnreadable } from '@corral/run';
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';

/** These are local even if no setting names them, as a key with its default name is. */
const ALWAYS_LOCAL = /\.(conf|crt|crl|key|pem)$|^conf\.d$/;
/** The database's own files, which must come from the primary even if a command names them. */
const OF_DATABASE =
  /^(base|global|pg_(wal|xact|tblspc|replslot|logical|multixact|subtrans|twophase|commit_ts|serial|snapshots|notify|dynshmem|stat|stat_tmp)|PG_VERSION|backup_label|tablespace_map|postmaster\.\w+|\w+\.signal)$/;
/** These settings name further files of settings. */
const INCLUDES = /^(include|include_if_exists|include_dir|hba_file|ident_file)$/;

/** Returns the names of the local entries of a data directory. `values` are settings that the agent's own file adds. */
export function findLocalEntries(dataDirectory: string, configFile: string | undefined, values: readonly string[]): string[] {
  const names = readdirSync(dataDirectory);
  const local = new Set(names.filter((name) => ALWAYS_LOCAL.test(name)));
  const roots = [dataDirectory, realpathSync(dataDirectory)];
  const keep = (path: string): void => {
    const [name = ''] = roots.map((root) => relative(root, path).split(sep)[0]).filter((each) => each !== '..');
    if (names.includes(name) && !OF_DATABASE.test(name)) local.add(name);
  };
  const ownFiles = names.filter((name) => name.endsWith('.conf')).map((name) => join(dataDirectory, name));
  // The set grows while it is read, and so follows each included file once.
  const files = new Set([...ownFiles, ...(configFile === undefined ? [] : [configFile])]);
  for (const file of files) {
    for (const line of unlessUnreadable(() => readFileSync(file, 'utf8'))?.split('\n') ?? []) {
      const [setting = '', ...words] = wordsOf(line);
      const paths = words.flatMap((word) => [resolve(dataDirectory, word), resolve(dirname(file), word)]);
      // A word such as `log` is also the name of a large folder, so a folder counts only for a setting that takes one.
      const named = paths.filter((path) => kindOf(path) === (setting.endsWith('_dir') ? 'folder' : 'file'));
      named.forEach(keep);
      if (INCLUDES.test(setting)) for (const path of named.flatMap(filesAt)) files.add(path);
    }
  }
  const given = values.flatMap((value) => [value, ...wordsOf(value)]).map((word) => resolve(dataDirectory, word));
  given.filter((path) => kindOf(path) === 'file').forEach(keep);
  return [...local];
}

/** Splits a line into its words. A quoted text counts as a whole too, because a path may have spaces. */
function wordsOf(line: string): string[] {
  if (line.trimStart().startsWith('#')) return [];
  const quoted = [...line.matchAll(/'([^']+)'|"([^"]+)"/g)].map(([, single, double]) => single ?? double ?? '');
  return [...(line.match(/[^\s='",@<>;|&()]+/g) ?? []), ...quoted];
}

function kindOf(path: string): 'file' | 'folder' | undefined {
  const stat = unlessUnreadable(() => statSync(path));
  if (stat?.isDirectory() === true) return 'folder';
  return stat?.isFile() === true ? 'file' : undefined;
}

function filesAt(path: string): string[] {
  if (kindOf(path) === 'file') return [path];
  const names = unlessUnreadable(() => readdirSync(path)) ?? [];
  return names.filter((name) => name.endsWith('.conf')).map((name) => join(path, name));
}
