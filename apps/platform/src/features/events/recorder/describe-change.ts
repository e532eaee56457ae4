import type { TimelineEvent } from '@corral/recipes/internal';
import type { DescribedEvent } from '../sources/source.js';
import type { Observation } from './backlog.js';
import type { Checkpoint } from './checkpoint.js';
import type { Entry } from './log-writer.js';

const TEXT_LENGTH_MAX = 500;
/** Within the range of `Date`. */
const NUMBER_LIMIT = 1e15;

/** The events that lead from the recorded fact to the observed one, which it applies. `undefined` if they are equal. */
export async function describeChange(observation: Observation, checkpoint: Checkpoint): Promise<Entry | undefined> {
  const { atMs, fact, isWitnessed, names, path, source, zxid } = observation;
  if (checkpoint.facts.get(path) === fact) return undefined;
  const after: unknown = fact === undefined ? undefined : JSON.parse(fact);
  const change = { path, names, zxid, isWitnessed, before: checkpoint.get(path), after };
  let events: Entry['events'] = [];
  try {
    ({ events } = entryOf((await source.describe?.(change, checkpoint)) ?? [], zxid, atMs));
  } catch (error) {
    // Any client may have written JSON of another shape. That must not stop the log.
    if (!(error instanceof TypeError)) throw error;
  }
  const write = fact === undefined ? ([path] as const) : ([path, fact] as const);
  checkpoint.apply(write);
  return { zxid, write, events };
}

export function entryOf(events: readonly DescribedEvent[], zxid: number, atMs: number): Entry {
  return { zxid, events: events.map((event) => ({ zxid: event.zxid ?? zxid, event: stored(event, atMs) })) };
}

const text = (value: unknown): string | undefined =>
  typeof value === 'string' ? value.slice(0, TEXT_LENGTH_MAX) : undefined;
const whole = (value: number | undefined): number | undefined =>
  Number.isInteger(value) && value! >= 0 && value! < NUMBER_LIMIT ? value : undefined;

/** Fields come from znodes that clients write, so their types and sizes are enforced here. */
function stored(event: DescribedEvent, atMs: number): Omit<TimelineEvent, 'id'> {
  const { kind, subject } = event;
  if ([kind, subject.kind, subject.name, event.text].some((field) => typeof field !== 'string'))
    throw new TypeError('an event requires a kind, a subject and a text');
  return {
    atMs: whole(event.atMs) ?? Math.floor(atMs),
    kind,
    subject: { kind: subject.kind, name: text(subject.name)! },
    text: text(event.text)!,
    author: text(event.author),
    process: text(event.process),
    incarnation: text(event.incarnation),
    host: text(event.host),
    address: text(event.address),
    reason: text(event.reason),
    release: whole(event.release),
    healthyBefore: event.healthyBefore,
    healthy: event.healthy,
  };
}
