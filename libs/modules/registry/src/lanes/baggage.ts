import { isLaneName } from '@corral/primitives';
import { unescape } from 'node:querystring';
/** Reads and writes the lane in the header `baggage` of https://www.w3.org/TR/baggage/. */

export const BAGGAGE = 'baggage';
const KEY = 'corral-lane';

const keyOf = (member: string): string => member.split('=', 1)[0]!.trim();

/** Returns the lane that a header names. A name that no lane can have counts as none, because it could select no instance. */
export function laneInBaggage(header: unknown): string | undefined {
  if (Array.isArray(header)) return laneInBaggage(header.join(','));
  if (typeof header !== 'string' || !header.includes(KEY)) return undefined;
  const member = header.split(',').find((each) => keyOf(each) === KEY);
  // Some tracers encode the properties as a part of the value, so the member is decoded before they are cut off.
  const lane = /=([^;]*)/.exec(unescape(member ?? ''))?.[1]?.trim();
  return isLaneName(lane) ? lane : undefined;
}

/** Returns a header that names the lane, and has the other members of `header` unchanged. */
export function baggageWithLane(header: string | null | undefined, lane: string): string {
  if (laneInBaggage(header) === lane) return header!;
  const others = (header ?? '').split(',').filter((member) => member.trim() !== '' && keyOf(member) !== KEY);
  return [...others, `${KEY}=${lane}`].join(',');
}
