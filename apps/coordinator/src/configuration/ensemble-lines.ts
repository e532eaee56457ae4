/** The lines of zoo.cfg that speak of an ensemble: `server.N`, `group.N`, `weight.N`. */
import { type EnsembleServer, type EnsembleServers, parseServer, SERVER_FORM } from '@corral/model';
import type { Property } from './properties-file.js';

/** A member as the file describes it. */
export interface EnsembleMember extends EnsembleServer {
  readonly line: number;
}

/** What the lines say together. */
export type Ensemble = EnsembleServers<EnsembleMember>;

/** A line that cannot be read. */
export interface UnreadableLine {
  readonly property: Property;
  readonly allowed: string;
}

/** Tells whether a key belongs to this file's business. */
export function isEnsembleKey(key: string): boolean {
  return /^(server|group|weight)\./.test(key);
}

/** Reads the lines; those that cannot be read are listed, none stops the others. */
export function parseEnsembleLines(
  properties: readonly Property[],
  version = 0,
): {
  ensemble: Ensemble;
  unreadable: UnreadableLine[];
} {
  const members: EnsembleMember[] = [];
  const groups = new Map<number, number[]>();
  const weights = new Map<number, number>();
  const unreadable: UnreadableLine[] = [];
  for (const property of properties) {
    const [kind, idText = ''] = property.key.split('.', 2);
    const id = /^\d{1,10}$/.test(idText) ? Number(idText) : undefined;
    if (id === undefined) {
      unreadable.push({ property, allowed: `${kind ?? ''}.<number>` });
    } else if (kind === 'server') {
      const member = parseServer(id, property.value);
      if (member === undefined) unreadable.push({ property, allowed: SERVER_FORM });
      else members.push({ ...member, line: property.line });
    } else if (kind === 'group') {
      if (!/^\d+(:\d+)*$/.test(property.value)) unreadable.push({ property, allowed: 'member numbers joined by :' });
      else groups.set(id, property.value.split(':').map(Number));
    } else if (!/^\d{1,9}$/.test(property.value)) {
      unreadable.push({ property, allowed: 'an integer from 0' });
    } else {
      weights.set(id, Number(property.value));
    }
  }
  return { ensemble: { members, groups, weights, version }, unreadable };
}
