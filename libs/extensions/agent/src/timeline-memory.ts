import type { TimelineMark, TimelineMemory } from '@corral/failover';
import { decodeRecord } from '@corral/primitives';
import { type Owner, readIfExists, writeDurably } from '@corral/run';

/** Keeps the mark in a file. A damaged file counts as none, as on a server that the group has not seen yet. */
export function memoryInFile(path: string, owner?: Owner): TimelineMemory {
  return {
    read() {
      const { id, timeline } = decodeRecord<Partial<TimelineMark>>(readIfExists(path) ?? '') ?? {};
      return typeof id === 'string' && typeof timeline === 'number' ? { id, timeline } : undefined;
    },
    write: (mark) => writeDurably(path, `${JSON.stringify(mark)}\n`, owner),
  };
}
