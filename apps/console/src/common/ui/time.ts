/** Times for people. */

const UNITS = [
  { name: 'd', ms: 86_400_000 },
  { name: 'h', ms: 3_600_000 },
  { name: 'min', ms: 60_000 },
  { name: 's', ms: 1_000 },
] as const;

/** A length of time by its largest unit: `5 min`. */
export function describeDuration(ms: number): string {
  const unit = UNITS.find((each) => ms >= each.ms);
  return unit === undefined ? `${Math.round(ms)} ms` : `${Math.floor(ms / unit.ms)} ${unit.name}`;
}

/** How long ago something was: `5 min ago`. */
export function describeAge(ms: number): string {
  return ms < 5_000 ? 'just now' : `${describeDuration(ms)} ago`;
}

/** Kept, because making one takes longer than all else about a row of a table. */
const moment = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });

/** A moment, in the reader's own time zone. */
export function describeTime(atMs: number): string {
  return moment.format(atMs);
}

const timeOfDay = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', hourCycle: 'h23' });
const day = new Intl.DateTimeFormat(undefined, { month: 'short', day: 'numeric' });

/** The time of day, with the day unless it is today. */
export function describeClock(atMs: number): string {
  const date = day.format(atMs);
  return `${date === day.format(Date.now()) ? '' : `${date} `}${timeOfDay.format(atMs)}`;
}
