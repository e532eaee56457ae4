import type { ServiceInstance } from '@corral/registry';
import { type InstanceState, stateOf } from './instance-state.js';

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
  readonly #events: InstanceEvent[] = [];

  /** The events, oldest first. */
  get events(): readonly InstanceEvent[] {
    return this.#events;
  }

  /** The time of the last event, or 0 if there is none. */
  get changedAtMs(): number {
    return this.#events.at(-1)?.atMs ?? 0;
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
    this.#events.push(event);
    if (this.#events.length > HISTORY_EVENTS_MAX) this.#events.shift();
  }
}
