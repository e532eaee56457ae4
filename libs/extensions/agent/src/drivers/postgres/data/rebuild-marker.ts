/** A file beside the data directory that lets a rewind or a copy resume after a crash. */
import { readIfExists } from '@corral/run';
import { rmSync, statSync } from 'node:fs';
import type { DataDirectory } from './data-directory.js';

/** `writing`: a tool is changing the files, so they are worthless. `recovering`: they become consistent only with WAL of this timeline. */
export type Marker =
  | { readonly stage: 'writing'; readonly pid?: number }
  | { readonly stage: 'recovering'; readonly timeline: number; readonly readsArchive?: boolean };

/** What the directory held when it was marked. Markers of earlier releases lack it. */
interface Content {
  readonly identity: string;
  readonly label: string;
}

export const BACKUP_LABEL = 'corral agent';
const OWN_LABEL = new RegExp(`^(LABEL: ${BACKUP_LABEL}|BACKUP METHOD: pg_rewind)$`, 'm');

function contentOf(data: DataDirectory): Content {
  const stat = statSync(data.path('PG_VERSION'), { throwIfNoEntry: false });
  return {
    identity: stat === undefined ? '' : `${stat.ino} ${stat.birthtimeMs}`,
    label: data.read('backup_label') ?? '',
  };
}

/** Whether an operator has put a database there since, such as a restored backup. The agent's own tools never start a server. */
function isReplaced(data: DataDirectory, marked: Content): boolean {
  if (!data.hasData || !data.has('global', 'pg_control')) return false;
  const { identity, label } = contentOf(data);
  if (label !== '') return label !== marked.label && !OWN_LABEL.test(label);
  return identity !== marked.identity && data.has('postmaster.opts');
}

export function readMarker(data: DataDirectory): Marker | undefined {
  const text = readIfExists(data.sibling('rebuilding'));
  const marker = text === undefined ? undefined : (JSON.parse(text) as Marker & { readonly content?: Content });
  return marker?.content !== undefined && isReplaced(data, marker.content) ? undefined : marker;
}

export function writeMarker(data: DataDirectory, marker: Marker): void {
  data.writeSibling('rebuilding', JSON.stringify({ ...marker, content: contentOf(data) }));
}

export function removeMarker(data: DataDirectory): void {
  rmSync(data.sibling('rebuilding'), { force: true });
}
