/** A replication position. A later timeline is ahead of every offset of an earlier one. */
export interface Position {
  /** The timeline grows with each promotion. A standby reports a timeline only once it has all data from before that promotion. */
  readonly timeline: number;
  readonly offset: bigint;
}

/** A position in a form that fits JSON, whose numbers cannot hold 64 bits. */
export interface ReportedPosition {
  readonly timeline: number;
  /** The offset as a decimal string. */
  readonly offset: string;
}

export const reported = ({ offset, timeline }: Position): ReportedPosition => ({ timeline, offset: String(offset) });

/** The end of the last write of a primary at this position. */
export const endOfWrites = (position: Position, writtenOffset = position.offset): ReportedPosition =>
  reported({ timeline: position.timeline, offset: writtenOffset });

export function isPosition(value: unknown): value is ReportedPosition {
  const { offset, timeline } = (value ?? {}) as Partial<ReportedPosition>;
  return Number.isSafeInteger(timeline) && typeof offset === 'string' && /^\d{1,20}$/.test(offset);
}

/** Negative if `a` is behind `b`. An unknown position is behind every known one. */
export function comparePositions(a: ReportedPosition | undefined, b: ReportedPosition | undefined): number {
  if (a === undefined || b === undefined) return Number(a !== undefined) - Number(b !== undefined);
  return a.timeline - b.timeline || Number(BigInt(a.offset) - BigInt(b.offset));
}

export const furthest = (positions: readonly (ReportedPosition | undefined)[]): ReportedPosition | undefined =>
  positions.reduce((best, each) => (comparePositions(each, best) > 0 ? each : best), undefined);

/** How far `own` is behind `ahead`, in units of the offset. */
export const lagBehind = (ahead: ReportedPosition, own: ReportedPosition): number =>
  Math.max(0, Number(BigInt(ahead.offset) - BigInt(own.offset)));
