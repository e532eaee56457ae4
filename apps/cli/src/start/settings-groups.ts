import { decodeText } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

/** The names of the groups at the top of a corral.yaml. An invalid file has none, and its loader says why. */
export function groupsIn(file: string): string[] {
  try {
    return Object.keys((parse(decodeText(readFileSync(file), file)) as object | null) ?? {});
  } catch {
    return [];
  }
}
