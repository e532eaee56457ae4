import type { EventKind, TimelineEvent } from '@corral/recipes/internal';
import type { InstanceState } from './instance-state.js';
import { HISTORY_EVENTS_MAX, type InstanceEvent } from './service-history.js';

/** The families of events that change the state of an instance. */
export const STATE_KINDS = ['instance', 'check', 'preservation'];

/** What the events so far have said of one instance. */
interface Known {
  readonly status: 'down' | 'draining' | 'gone' | 'guarded' | 'up';
  readonly isFailing: boolean;
}

const REGISTERED: Known = { status: 'up', isFailing: false };
const GONE: Known = { status: 'gone', isFailing: false };

/** The instance histories in these events of the timeline, by service. The events and each history are oldest first. */
export function historiesOf(events: readonly TimelineEvent[]): Map<string, InstanceEvent[]> {
  const histories = new Map<string, InstanceEvent[]>();
  const instances = new Map<string, Known>();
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
    if (history.at(-1)?.id === id && history.at(-1)?.atMs === atMs) history.pop();
    history.push({ atMs, id, state: shownAs(after) });
  }
  return histories;
}

/**
 * The history from the timeline, followed by what a platform has seen since `startedAtMs`. Its own earlier entries only stand for the
 * instances that it found, so they are dropped where the timeline has come to the same state. An instance that `isMissing` and
 * that the platform has never seen has ended while no platform was recording.
 */
export function joinHistories(
  past: readonly InstanceEvent[],
  own: readonly InstanceEvent[],
  startedAtMs: number,
  isMissing: (id: string) => boolean = () => false,
): InstanceEvent[] {
  const lastStates = new Map(past.map(({ id, state }) => [id, state]));
  const found = own
    .filter(({ atMs, id, state }) => atMs < startedAtMs && lastStates.get(id) !== state)
    .map((event) => (lastStates.has(event.id) ? { ...event, atMs: startedAtMs } : event));
  const seen = new Set(own.map(({ id }) => id));
  const ended = [...lastStates]
    .filter(([id, state]) => state !== 'gone' && !seen.has(id) && isMissing(id))
    .map(([id]): InstanceEvent => ({ atMs: startedAtMs, id, state: 'gone' }));
  const earlier = [...past, ...found, ...ended].sort((a, b) => a.atMs - b.atMs);
  return [...earlier, ...own.filter(({ atMs }) => atMs >= startedAtMs)].slice(-HISTORY_EVENTS_MAX);
}

const shownAs = ({ isFailing, status }: Known): InstanceState | 'gone' =>
  status === 'up' && isFailing ? 'failing' : status;

/** What each kind of event changes. A replacement is missing, because the event of the new registration follows it. */
const EFFECTS: Partial<Record<EventKind, Partial<Known>>> = {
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

function applied(kind: EventKind, known: Known): Known | undefined {
  // An instance that came back has registered by now, and then the end of its preservation changes nothing.
  if (kind === 'preservation.ended') return known.status === 'guarded' ? GONE : undefined;
  const effect = EFFECTS[kind];
  return effect && { ...known, ...effect };
}
