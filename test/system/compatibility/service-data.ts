/** What the tests store beside the program of a release. */
import type { Release } from './releases.js';

export const NAME = 'shop';
export const CANARIED = `config/namespaces/${NAME}/applications/web`;

/** Returns the path of the release's service. 0.5.0 and 0.6.0 have the same calls as 0.4.0, so they share its program. */
export function programOf(release: Release): string {
  const writtenFor = release === 'a77f2780' || release === '0688b862c' ? 'c9dccdce' : release;
  return `test/system/compatibility/programs/${writtenFor}.mjs`;
}

/** Release 0.1.0b could store these oversized values. Later releases reject new ones. */
export const OVERSIZED = {
  scope: 'config/namespaces/oversized/applications/web',
  schema: {
    description: 'x'.repeat(1024 * 1024),
    $defs: Object.fromEntries(Array.from({ length: 1001 }, (_, index) => [`d${index}`, { pattern: `^a${index}` }])),
    properties: { k: { $ref: '#/$defs/d7' } },
  },
  group: { shards: 10_001, replicas: 100 },
};

export const LARGEST_METADATA = Object.fromEntries(
  Array.from({ length: 100 }, (_, index) => [`k${index}`, 'v'.repeat(600)]),
);
