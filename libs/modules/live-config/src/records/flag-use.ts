/**
 * A flag can be removed safely only if one knows that no code asks for it any more. The OpenFeature provider therefore counts its
 * evaluations, `flag-reporter.ts` sends the counts, and `flag-use-store.ts` adds them to one record for each application. This file has
 * that record and the rules that read it. Any reader of the application may report, so the record bounds whatever it is given.
 */
import { isDefinition } from '../values/flags/settings.js';
import { FLAG_TEXT_LENGTH_MAX } from '../values/flags/steps.js';
import { type FlagCount, type ListedFlag, MISSING_VARIANT } from '../values/flags/types.js';
import { type ConfigValue, isTree } from '../values/tree.js';
import { sha256 } from './content.js';

const DAY_MS = 86_400_000;
const STALE_DAYS = 30;
const STALE_MS = STALE_DAYS * DAY_MS;
/** A flag may go one day after its code, and a nightly job still protects its own. */
const IN_USE_MS = DAY_MS + 3_600_000;
/** Canaries and profiles run several definitions at once. */
const REVISIONS_MAX = 4;
const VARIANTS_MAX = 16;
export const FLAG_COUNTS_MAX = 2000;
const RECORD_BYTES_MAX = 512 * 1024;

export interface FlagUse {
  readonly name: string;
  readonly usedAtMs: number;
  /** The only variant that the flag has given since `sinceMs`. It is absent if the last report had several. */
  readonly only?: { readonly variant: string; readonly sinceMs: number } | undefined;
  /** The evaluations of the last definitions, with the most recently reported one first. */
  readonly counts: readonly Omit<FlagCount, 'name'>[];
}

export interface FlagUseRecord {
  readonly formatVersion: 1;
  /** The record has every defined flag that was reported after this time. */
  readonly sinceMs: number;
  readonly flags: readonly FlagUse[];
}

/** Tells the definitions of a flag apart. A plain text or number may be a secret, so it is left out. */
export function revisionOf(given: unknown): string {
  const value = given as ConfigValue | undefined;
  if (!isDefinition(value)) return value == null ? 'none' : typeof value === 'boolean' ? String(value) : 'plain';
  return sha256(Buffer.from(JSON.stringify([value['state'], value['defaultVariant'], value['targeting']]))).slice(
    0,
    12,
  );
}

/** Keeps the counts that are valid and fit. */
export function boundCounts(given: readonly unknown[]): FlagCount[] {
  const isText = (text: unknown): text is string =>
    typeof text === 'string' && text.length <= FLAG_TEXT_LENGTH_MAX && /^\P{Cc}+$/u.test(text);
  return given.slice(0, FLAG_COUNTS_MAX).flatMap((each) => {
    const { name, revision, variants } = Object(each) as Record<string, ConfigValue>;
    const valid = Object.entries(isTree(variants) ? variants : {}).filter(
      (entry): entry is [string, number] => isText(entry[0]) && Number.isSafeInteger(entry[1]) && Number(entry[1]) > 0,
    );
    const isValid = isText(name) && isText(revision) && valid.length > 0;
    return isValid ? [{ name, revision, variants: Object.fromEntries(valid.slice(0, VARIANTS_MAX)) }] : [];
  });
}

export function addVariants(one: FlagCount['variants'] = {}, other: FlagCount['variants']): FlagCount['variants'] {
  const sums = new Map(Object.entries(one));
  for (const [variant, count] of Object.entries(other))
    if (sums.has(variant) || sums.size < VARIANTS_MAX) sums.set(variant, (sums.get(variant) ?? 0) + count);
  return Object.fromEntries(sums);
}

/** Sums the counts of each definition. */
export function sumCounts(counts: readonly FlagCount[]): FlagCount[] {
  const sums = new Map<string, FlagCount>();
  for (const count of counts) {
    const id = `${count.revision} ${count.name}`;
    if (sums.has(id) || sums.size < FLAG_COUNTS_MAX)
      sums.set(id, { ...count, variants: addVariants(sums.get(id)?.variants, count.variants) });
  }
  return [...sums.values()];
}

export function addReport(
  record: FlagUseRecord | undefined,
  counts: readonly FlagCount[],
  nowMs: number,
): FlagUseRecord {
  const flags = new Map(record?.flags.map((use) => [use.name, use]));
  for (const { name, revision, variants } of counts) {
    const known = flags.get(name);
    const [variant, another] = Object.keys(variants) as [string, string?];
    const sinceMs = known?.only?.variant === variant ? known.only.sinceMs : nowMs;
    const same = known?.counts.find((each) => each.revision === revision);
    const others = known?.counts.filter((each) => each !== same) ?? [];
    flags.set(name, {
      name,
      usedAtMs: nowMs,
      only: another === undefined ? { variant, sinceMs } : undefined,
      counts: [{ revision, variants: addVariants(same?.variants, variants) }, ...others].slice(0, REVISIONS_MAX),
    });
  }
  return bound([...flags.values()], record?.sinceMs ?? nowMs);
}

/** Code that computes the names of its flags can ask for any number of them, so undefined flags give way first, and then the oldest. */
function bound(all: FlagUse[], recordedSinceMs: number): FlagUseRecord {
  all.sort((a, b) => Number(wasMissing(a)) - Number(wasMissing(b)) || b.usedAtMs - a.usedAtMs);
  const flags: FlagUse[] = [];
  let bytes = 0;
  let sinceMs = recordedSinceMs;
  for (const use of all) {
    bytes += Buffer.byteLength(JSON.stringify(use)) + 1;
    if (bytes <= RECORD_BYTES_MAX) flags.push(use);
    else if (!wasMissing(use)) sinceMs = Math.max(sinceMs, use.usedAtMs);
  }
  return { formatVersion: 1, sinceMs, flags };
}

const wasMissing = ({ counts }: FlagUse): boolean => Object.hasOwn(counts[0]!.variants, MISSING_VARIANT);

export const isInUse = ({ usedAtMs }: FlagUse, nowMs: number): boolean => nowMs - usedAtMs < IN_USE_MS;

/** Whether code has lately asked for the flag while it was not defined. */
export const isWanted = (use: FlagUse, nowMs: number): boolean => wasMissing(use) && nowMs - use.usedAtMs < STALE_MS;

/** Returns what the records of one or more applications say about a flag. */
export function summarizeUse(
  { changed, name, value }: Pick<ListedFlag, 'changed' | 'name' | 'value'>,
  records: readonly { readonly sinceMs: number; readonly byName: ReadonlyMap<string, FlagUse> }[],
  nowMs: number,
): Pick<ListedFlag, 'split' | 'stale' | 'usedAtMs'> {
  const uses = records.flatMap(({ byName }) => byName.get(name) ?? []);
  const revision = revisionOf(value);
  const variants = uses
    .flatMap(({ counts }) => counts.filter((each) => each.revision === revision))
    .reduce<FlagCount['variants']>((sums, each) => addVariants(sums, each.variants), {});
  const split = Object.entries(variants)
    .map(([variant, count]) => ({ variant, count }))
    .sort((a, b) => b.count - a.count);
  const usedAtMs = uses.length === 0 ? undefined : Math.max(...uses.map((use) => use.usedAtMs));
  // Without any report, the flags may be read by programs that do not count. A flag that has changed lately is still being worked on.
  const mayBeStale = records.length > 0 && value !== undefined && nowMs - (changed?.atMs ?? nowMs) >= STALE_MS;
  const quietSinceMs = usedAtMs ?? Math.min(...records.map(({ sinceMs }) => sinceMs));
  const variant = uses[0]?.only?.variant;
  const hasOneAnswer =
    uses.length > 0 &&
    uses.every(({ only }) => only !== undefined && only.variant === variant && nowMs - only.sinceMs >= STALE_MS);
  const stale =
    nowMs - quietSinceMs >= STALE_MS
      ? `not evaluated for ${STALE_DAYS} days`
      : hasOneAnswer && `only one answer for ${STALE_DAYS} days`;
  return { split, ...(usedAtMs !== undefined && { usedAtMs }), ...(mayBeStale && stale !== false && { stale }) };
}
