import type { Position } from '@corral/failover';

/** Parses a WAL location such as `16/B374D848`. */
export function parseLsn(text: string | null | undefined): bigint {
  const [, high, low] = /^([\dA-F]{1,8})\/([\dA-F]{1,8})$/.exec(text ?? '') ?? [];
  if (high === undefined || low === undefined) throw new Error(`"${text ?? ''}" is not a WAL location`);
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}

const hex = (value: number | bigint): string => value.toString(16).toUpperCase();
const hex8 = (value: number | bigint): string => hex(value).padStart(8, '0');

export const formatLsn = (lsn: bigint): string => `${hex(lsn >> 32n)}/${hex(lsn & 0xffff_ffffn)}`;

export const historyName = (timeline: number): string => `${hex8(timeline)}.history`;

export const SEGMENT_NAME = /^[\dA-F]{24}$/;

/** Where the WAL segment of this name begins. */
export const segmentStart = (name: string, segmentBytes: number): bigint =>
  (BigInt(`0x${name.slice(8, 16)}`) << 32n) + BigInt(`0x${name.slice(16, 24)}`) * BigInt(segmentBytes);

/** Segments are numbered from the start of the WAL, across timelines. */
export const segmentOf = (lsn: bigint, segmentBytes: number): number => Number(lsn / BigInt(segmentBytes));

/** A timeline, and where each of its ancestors ended, the oldest first. */
export interface History {
  readonly timeline: number;
  readonly ends: readonly Position[];
}

export function parseHistory(timeline: number, text: string): History {
  const lines = [...text.matchAll(/^\s*(\d+)\t(\S+)/gm)];
  return { timeline, ends: lines.map(([, parent, end]) => ({ timeline: Number(parent), offset: parseLsn(end) })) };
}

/** The file in which recovery looks for this segment. A segment that holds a branch point belongs to the later timeline. */
export function segmentName(segment: number, { ends, timeline }: History, segmentBytes: number): string {
  const owner = ends.find(({ offset }) => segment < segmentOf(offset, segmentBytes))?.timeline ?? timeline;
  const perId = 2 ** 32 / segmentBytes;
  return hex8(owner) + hex8(Math.floor(segment / perId)) + hex8(segment % perId);
}

/**
 * Returns a valid history file for a timeline number that this history has skipped. The file describes an empty branch at the point of the
 * skip.
 */
export function skippedHistory(skipped: number, { ends }: History): string {
  const lines = ends.filter(({ timeline }) => timeline < skipped);
  return lines.map(({ offset, timeline }) => `${timeline}\t${formatLsn(offset)}\tnever used\n`).join('');
}

/** The files that hold a server's WAL from this location to its end. */
export function segmentsFrom(lsn: bigint, reach: Reach, segmentBytes: number): string[] {
  const first = segmentOf(lsn, segmentBytes);
  const count = Math.max(1, segmentOf(reach.offset - 1n, segmentBytes) - first + 1);
  return Array.from({ length: count }, (_, at) => segmentName(first + at, reach, segmentBytes));
}

/** How a copy relates to a primary. `forkedAt` is absent if the point at which they diverge is unknown. */
export type Ancestry = { readonly isDiverged: false } | { readonly isDiverged: true; readonly forkedAt?: bigint };

/** A server's history and the end of its WAL. */
export type Reach = History & { readonly offset: bigint };

/** Timelines count as the same only if they have the same number and began at the same point. */
export function ancestryOf(own: Reach, primary: Reach): Ancestry {
  const [ours, theirs] = [own, primary].map(({ ends, offset, timeline }) => [...ends, { timeline, offset }]) as [
    Position[],
    Position[],
  ];
  // A copy may lack the history file of its timeline, which leaves only the number.
  const skipped = own.ends.length === 0 ? theirs.findIndex(({ timeline }) => timeline === own.timeline) : 0;
  for (const [index, mine] of ours.entries()) {
    const other = theirs[index + skipped];
    if (other?.timeline !== mine.timeline) {
      const previous = ours[index - 1];
      return previous === undefined ? { isDiverged: true } : { isDiverged: true, forkedAt: previous.offset };
    }
    const isLast = index === ours.length - 1;
    if (isLast && mine.offset <= other.offset) return { isDiverged: false };
    // The primary is still on this timeline and has less of it, so it was restored, and there is no branch point to rewind to.
    if (isLast && other.timeline === primary.timeline) return { isDiverged: true };
    if (mine.offset !== other.offset)
      return { isDiverged: true, forkedAt: mine.offset < other.offset ? mine.offset : other.offset };
  }
  return { isDiverged: true };
}
