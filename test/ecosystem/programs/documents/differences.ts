/** What differs between the readings of a document, by kind. */
import { valueAt } from '@corral/live-config/internal';
import type { CorralReading, JavaReadings, Reading } from './readings.js';

/** One difference. */
export interface Difference {
  readonly kind: string;
  readonly example: string;
}

/** The names that were compared, and what differs. */
export interface Comparison {
  readonly names: number;
  readonly differences: readonly Difference[];
}

/** Compares what Java programs read with what comes through Corral. */
export function compare({ spring, java }: JavaReadings, corral: CorralReading): Comparison {
  const differences: Difference[] = [];
  if ('refused' in corral) {
    const kind = 'refused' in spring ? 'refused by both' : 'refused by Corral alone';
    return { names: 0, differences: [{ kind, example: corral.refused }] };
  }
  let names = 0;
  for (const [reader, theirs] of Object.entries({ Spring: spring, 'java.util.Properties': java })) {
    if (theirs === undefined) continue;
    if ('refused' in theirs) differences.push({ kind: `refused by ${reader} alone`, example: theirs.refused });
    else {
      names += theirs.size;
      differences.push(...differencesFrom(reader, theirs, corral));
    }
  }
  return { names, differences };
}

type Accepted = Exclude<CorralReading, { readonly refused: string }>;

function* differencesFrom(
  reader: string,
  theirs: Exclude<Reading, { readonly refused: string }>,
  { values, properties, skipped }: Accepted,
): Generator<Difference> {
  for (const [name, text] of theirs) {
    const why = skipped.get(name);
    const inLayout = properties.get(name);
    const value = valueAt(values, name);
    const show = (ours: unknown): string => `${name}: ${JSON.stringify(text)}, through Corral ${JSON.stringify(ours)}`;
    if (why !== undefined) yield { kind: `not in Spring's layout: ${why}`, example: name };
    else if (inLayout !== text) {
      const isSameNumber = inLayout !== undefined && text !== '' && Number(inLayout) === Number(text);
      yield {
        kind: isSameNumber ? `number as written, not as ${reader}` : `${reader}, in its layout`,
        example: show(inLayout),
      };
    }
    if (!isSame(value, text)) yield { kind: `${reader}, by get()`, example: show(value) };
  }
  for (const name of properties.keys()) {
    if (!theirs.has(name)) yield { kind: `not with ${reader}`, example: name };
  }
}

/** Whether a value is what the text says: null and an empty list are the empty text. */
function isSame(value: unknown, text: string): boolean {
  if (value === null || (Array.isArray(value) && value.length === 0)) return text === '';
  if (typeof value === 'number') return value === Number(text);
  return (typeof value === 'string' || typeof value === 'boolean') && String(value) === text;
}
