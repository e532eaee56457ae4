import type { EventKind, TimelineEvent } from '@corral/recipes/internal';
import type { ServiceInstance } from '@corral/registry';
import type { InstanceState } from './instance-state.js';
import { HISTORY_EVENTS_MAX, type InstanceEvent } from './service-history.js';

/** The families of events that change the state of an instance. */
export const STATE_KINDS = ['instance', 'check', 'preservation'];

/** The state of one instance, according to the events so far. */
interface ReplayedState {
  readonly status: 'down' | 'draining' | 'gone' | 'guarded' | 'up';
  readonly isFailing: boolean;
}

/** The clock of an instance may be this far ahead of the timeline's without its registration counting as a later one. */
const CLOCK_SKEW_MS_MAX = 5_000;

const REGISTERED: ReplayedState = { status: 'up', isFailing: false };
const GONE: ReplayedState = { status: 'gone', isFailing: false };

/** Builds the instance history of each service from events of the timeline. Both the events and the histories are ordered oldest first. */
export function historiesOf(events: readonly TimelineEvent[]): Map<string, InstanceEvent[]> {
  const histories = new Map<string, InstanceEvent[]>();
  const instances = new Map<string, ReplayedState>();
  for (const { atMs, kind, process: id, subject } of events) {
    if (subject.kind !== 'service' || id === undefined) continue;
    const key = `${subject.name}/${id}`;
    const before = instances.get(key);
    const after = applied(kind, before ?? REGISTERED);
    if (after === undefined) continue;
    instances.set(key, after);
    if (before !== undefined && shownAs(before) === shownAs(after)) continue;
    const history = histories.get(subject.name) ?? [];
    histories.set(subject.name, history);
    // One change may have several events, as when an instance registers as DOWN. Only the state after it has ever been listed.
    // A registration begins a change, so an ending that was recorded with it after a gap stays.
    if (kind !== 'instance.registered' && history.at(-1)?.id === id && history.at(-1)?.atMs === atMs) history.pop();
    history.push({ atMs, id, state: shownAs(after) });
  }
  return histories;
}

/**
 * The histories up to the start of a platform. Instances may have ended while no platform was recording, so the timeline is compared with
 * what the platform has found: an instance that is missing has ended, and one with another incarnation has ended and registered again.
 * Times are compared only for an instance without an incarnation, because `registeredAtMs` comes from the clock of the instance.
 */
export function historiesAtStart(
  events: readonly TimelineEvent[],
  find: (service: string, id: string) => Pick<ServiceInstance, 'incarnation' | 'registeredAtMs'> | undefined,
  startedAtMs: number,
): Map<string, InstanceEvent[]> {
  const incarnations = new Map<string, string>();
  for (const { incarnation, process: id, subject } of events) {
    if (incarnation !== undefined) incarnations.set(`${subject.name}/${id}`, incarnation);
  }
  const histories = historiesOf(events);
  for (const [service, history] of histories) {
    for (const [id, last] of new Map(history.map((event) => [event.id, event]))) {
      if (last.state === 'gone') continue;
      const found = find(service, id);
      const recorded = incarnations.get(`${service}/${id}`);
      if (found === undefined) {
        history.push({ atMs: startedAtMs, id, state: 'gone' });
        continue;
      }
      const isLater = found.registeredAtMs > last.atMs + CLOCK_SKEW_MS_MAX;
      if (recorded === undefined ? isLater : found.incarnation !== recorded) {
        const atMs = Math.min(Math.max(found.registeredAtMs, last.atMs), startedAtMs);
        history.push({ atMs, id, state: 'gone' }, { atMs, id, state: 'up' });
      }
    }
  }
  return histories;
}

/**
 * Joins the history from the timeline with what a platform has seen since `startedAtMs`. The platform's entries from before that time only
 * represent the instances that it found at its start, so they are dropped where the timeline has reached the same state.
 */
export function joinHistories(
  past: readonly InstanceEvent[],
  own: readonly InstanceEvent[],
  startedAtMs: number,
): InstanceEvent[] {
  const lastStates = new Map(past.map(({ id, state }) => [id, state]));
  const found = own
    .filter(({ atMs, id, state }) => atMs < startedAtMs && lastStates.get(id) !== state)
    .map((event) => (lastStates.has(event.id) ? { ...event, atMs: startedAtMs } : event));
  const earlier = [...past, ...found].sort((a, b) => a.atMs - b.atMs);
  return [...earlier, ...own.filter(({ atMs }) => atMs >= startedAtMs)].slice(-HISTORY_EVENTS_MAX);
}

const shownAs = ({ isFailing, status }: ReplayedState): InstanceState | 'gone' =>
  status === 'up' && isFailing ? 'failing' : status;

/** What each kind of event changes. `instance.replaced` is not listed, because the event of the new registration follows it. */
const EFFECTS: Partial<Record<EventKind, Partial<ReplayedState>>> = {
  'instance.registered': REGISTERED,
  'instance.left': GONE,
  'instance.lost': GONE,
  'instance.revoked': GONE,
  'instance.gone': GONE,
  'instance.up': { status: 'up' },
  'instance.draining': { status: 'draining' },
  'instance.down': { status: 'down' },
  'check.failing': { isFailing: true },
  'check.warning': { isFailing: false },
  'check.passing': { isFailing: false },
  'check.unknown': { isFailing: false },
  'preservation.started': { status: 'guarded' },
};

function applied(kind: EventKind, known: ReplayedState): ReplayedState | undefined {
  // An instance that came back has registered by now, and then the end of its preservation changes nothing.
  if (kind === 'preservation.ended') return known.status === 'guarded' ? GONE : undefined;
  const effect = EFFECTS[kind];
  return effect && { ...known, ...effect };
}
