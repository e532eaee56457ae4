import type { ServiceInstance } from '@corral/registry';
import { type InstanceState, stateOf } from '@corral/serving/rules';

/** A change of an instance's state. */
export interface InstanceEvent {
  readonly atMs: number;
  readonly id: string;
  /** The new state. `gone` means that the instance is no longer listed. */
  readonly state: InstanceState | 'gone';
}

export const HISTORY_EVENTS_MAX = 500;

/** The instance history of a service. */
export interface InstanceEvents {
  /** The changes, oldest first and at most 500. A platform takes what happened before its own start from the timeline. */
  readonly events: readonly InstanceEvent[];
}

/** Records how the instances of a service have registered, changed and ended, as one platform saw it. */
export class ServiceHistory {
  readonly #states = new Map<string, InstanceState>();
  /** The events are kept in columns, which take a third of the memory of objects. Every instance has at least one event. */
  readonly #events = { atMs: [] as number[], id: [] as string[], state: [] as InstanceEvent['state'][] };

  /** The events, oldest first. */
  get events(): readonly InstanceEvent[] {
    const { atMs, id, state } = this.#events;
    return atMs.map((each, index) => ({ atMs: each, id: id[index]!, state: state[index]! }));
  }

  /** The time of the last event, or 0 if there is none. */
  get changedAtMs(): number {
    return this.#events.atMs.at(-1) ?? 0;
  }

  /** Adds the instances that existed before the platform began to watch. Each is listed from the time of its registration. */
  begin(instances: readonly ServiceInstance[]): void {
    const oldestFirst = [...instances].sort((a, b) => a.registeredAtMs - b.registeredAtMs);
    for (const instance of oldestFirst) this.see(instance, instance.registeredAtMs);
  }

  see(instance: ServiceInstance, atMs: number): void {
    const { id } = instance;
    const state = stateOf(instance);
    if (this.#states.get(id) === state) return;
    this.#states.set(id, state);
    this.#add({ atMs, id, state });
  }

  miss(id: string, atMs: number): void {
    if (this.#states.delete(id)) this.#add({ atMs, id, state: 'gone' });
  }

  #add(event: InstanceEvent): void {
    const { atMs, id, state } = this.#events;
    atMs.push(event.atMs);
    id.push(event.id);
    state.push(event.state);
    if (id.length > HISTORY_EVENTS_MAX) for (const column of [atMs, id, state]) column.shift();
  }
}
