/** What belongs to this host rather than to the database, and has to survive `pg_rewind` and `pg_basebackup`. */
import { renameDurably } from '@corral/run';
import { existsSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { runTool } from '../../../tools/run-tool.js';
import type { DataDirectory } from './data-directory.js';

const LOCAL_FILE = /\.(conf|crt|crl|key|pem)$|^conf\.d$/;
const WAL_FILE = /^([\dA-F]{8}|xlogtemp\.|RECOVERY)|^(archive_status|summaries|corral)$/;

const entriesOf = (directory: string): string[] => (existsSync(directory) ? readdirSync(directory) : []);

function targetOf(path: string): string | undefined {
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? resolve(path, '..', readlinkSync(path)) : undefined;
}

/** Records where the WAL and the tablespaces of intact data are. */
export function recordLayout(data: DataDirectory): void {
  const links = entriesOf(data.path('pg_tblspc')).map((oid) => [oid, targetOf(data.path('pg_tblspc', oid))] as const);
  const tablespaces = links.flatMap(([oid, target]): [string, string][] =>
    target === undefined ? [] : [[oid, target]],
  );
  data.state.update({ walDirectory: targetOf(data.path('pg_wal')), tablespaces: Object.fromEntries(tablespaces) });
}

const walDirectoryOf = (data: DataDirectory): string | undefined =>
  data.options.walDirectory ?? data.state.current.walDirectory;

/** The files of the database that are outside its directory. A tablespace's directory may also hold those of other versions. */
export function filesOutside(data: DataDirectory): string[] {
  const { tablespaces = {}, walDirectory } = data.state.current;
  const within = (directory: string, own: RegExp): string[] =>
    entriesOf(directory).flatMap((name) => (own.test(name) ? join(directory, name) : []));
  return [
    ...(walDirectory === undefined ? [] : within(walDirectory, WAL_FILE)),
    ...Object.values(tablespaces).flatMap((directory) => within(directory, new RegExp(`^PG_${data.version}_`))),
  ];
}

type Locations = Readonly<Record<string, string>>;

/** This host's directory for each of the primary's tablespaces. */
function targetsOf(data: DataDirectory, source: Locations): Locations {
  const own = data.state.current.tablespaces ?? {};
  return Object.fromEntries(Object.entries(source).map(([oid, location]) => [oid, own[oid] ?? location]));
}

/** The tools require empty directories. @throws if one has other files than these, which are not the agent's to delete */
export function checkLayout(data: DataDirectory, sourceTablespaces: Locations, own: readonly string[]): void {
  const directories = [walDirectoryOf(data) ?? [], Object.values(targetsOf(data, sourceTablespaces))].flat();
  const paths = directories.flatMap((directory) => entriesOf(directory).map((name) => join(directory, name)));
  const owned = new Set(own);
  const other = paths.find((path) => !owned.has(path));
  if (other !== undefined) throw new Error(`a new database requires ${dirname(other)} to be empty; move ${other} away`);
}

/** The arguments that make the tools use this host's directories. They are recorded first, so that an interrupted copy can be cleared. */
export function claimLayout(data: DataDirectory, sourceTablespaces: Locations): string[] {
  checkLayout(data, sourceTablespaces, []);
  const [walDirectory, tablespaces] = [walDirectoryOf(data), targetsOf(data, sourceTablespaces)];
  data.state.update({ walDirectory, tablespaces });
  const escaped = (path = ''): string => path.replaceAll('=', '\\=');
  return [
    ...(walDirectory === undefined ? [] : [`--waldir=${walDirectory}`]),
    ...Object.entries(tablespaces).map(
      ([oid, target]) => `--tablespace-mapping=${escaped(sourceTablespaces[oid])}=${escaped(target)}`,
    ),
  ];
}

/** Copies the configuration files and keys of intact data to a directory beside it. */
export async function keepLocalFiles(data: DataDirectory, signal: AbortSignal): Promise<void> {
  const [kept, partial] = [data.sibling('kept'), data.sibling('keeping')];
  const files = entriesOf(data.path()).flatMap((name) => (LOCAL_FILE.test(name) ? data.path(name) : []));
  await runTool(data.asOwner('rm', '-rf', kept, partial), signal);
  await runTool(data.asOwner('mkdir', '-m', '700', partial), signal);
  if (files.length > 0) await runTool(data.asOwner('cp', '-RPp', ...files, partial), signal);
  await runTool(data.asOwner('sync', '-f', partial), signal);
  renameDurably(partial, kept);
}

/** Puts them back over the primary's. Resolves with whether there were any. */
export async function restoreLocalFiles(data: DataDirectory, signal: AbortSignal): Promise<boolean> {
  const names = entriesOf(data.sibling('kept'));
  if (names.length === 0) return false;
  await runTool(data.asOwner('rm', '-rf', ...names.map((name) => data.path(name))), signal);
  await runTool(
    data.asOwner('cp', '-RPp', ...names.map((name) => join(data.sibling('kept'), name)), data.path()),
    signal,
  );
  await runTool(data.asOwner('sync', '-f', data.path()), signal);
  return true;
}
