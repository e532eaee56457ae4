/** Reads the time of `--at`. A pipeline's machine is rarely in its author's time zone, so a time without a zone is never stored unseen. */
import { DateTime } from 'luxon';
import { UsageError } from '../../command.js';
import { ask } from '../../output/ask.js';

export interface DueTime {
  readonly time: DateTime;
  /** Whether the text has named no zone, so that the zone of this machine was assumed. */
  readonly isZoneAssumed: boolean;
}

/** An optional day, a time of day, and then an offset, or the name of a zone after a space. */
const TIME = /^(?:(\d{4}-\d\d-\d\d)[T ])?(\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(?: ?(Z|[+-]\d\d:?\d\d)| ([\w/+-]+))?$/u;
const EXAMPLES = '"2027-03-01 18:00 Europe/Berlin", 2027-03-01T17:00Z, or "18:00 UTC" for the next such time';

/** @throws UsageError */
export function parseDueTime(text: string, nowMs: number): DueTime {
  const [, day, clock, offset, name] = TIME.exec(text.trim()) ?? [];
  if (clock === undefined) throw new UsageError(`--at must be a time such as ${EXAMPLES}`);
  // An abbreviation such as IST or CST stands for several zones.
  if (name !== undefined && name !== 'UTC' && !name.includes('/'))
    throw new UsageError(`--at needs a zone such as Europe/Berlin, UTC or +01:00 instead of ${name}`);
  const zone = name ?? (offset === undefined ? 'default' : DateTime.fromISO(`00:00${offset}`, { setZone: true }).zone);
  const today = DateTime.fromMillis(nowMs, { zone });
  if (!today.isValid) throw new UsageError(`--at names the unknown time zone ${name}; write it as Europe/Berlin`);
  const on = (date: string): DateTime => DateTime.fromISO(`${date}T${clock}`, { zone });
  const isOverToday = on(today.toISODate()).toMillis() <= nowMs;
  const time = on(day ?? today.plus({ days: isOverToday ? 1 : 0 }).toISODate());
  if (!time.isValid) throw new UsageError(`--at names a day or a time that does not exist: ${text}`);
  const isSkipped = time.toFormat('HH:mm') !== clock.slice(0, 5);
  if (isSkipped || time.getPossibleOffsets().length > 1)
    throw new UsageError(`the clocks change at ${text}, so give that time with an offset, as in ${EXAMPLES}`);
  return { time, isZoneAssumed: (offset ?? name) === undefined };
}

/** Returns the Unix time of `--at`. Without a zone, a person must confirm the one of this machine. @throws UsageError */
export async function confirmedDueTime(text: string, nowMs: number): Promise<number> {
  const { isZoneAssumed, time } = parseDueTime(text, nowMs);
  if (!isZoneAssumed) return time.toMillis();
  const whole = time.toFormat(`yyyy-MM-dd HH:mm${time.second === 0 ? '' : ':ss'} z`);
  if ((await ask(`Schedule it for ${whole}? [yes/no] `, ['yes', 'no'], 'no')) === 'yes') return time.toMillis();
  throw new UsageError(`nothing was scheduled, because --at names no time zone; write it as --at "${whole}"`);
}
