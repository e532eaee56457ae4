import type { ServiceInstance } from '@corral/registry';
import { type InstanceState, stateOf } from './instance-state.js';

/** An instance has another state. */
export interface InstanceEvent {
  readonly atMs: number;
  readonly id: string;
  /** `gone`: it is not listed any more. */
  readonly state: InstanceState | 'gone';
}

export const HISTORY_EVENTS_MAX = 500;

/** The instance history of a service. */
export interface InstanceEvents {
  /** Oldest first, at most 500. A platform takes what happened before its own start from the timeline. */
  readonly events: readonly InstanceEvent[];
}

/** How the instances of a service came, changed and went, as one platform saw it. */
export class ServiceHistory {
  readonly #states = new Map<string, InstanceState>();
  readonly #events: InstanceEvent[] = [];

  /** The oldest first. */
  get events(): readonly InstanceEvent[] {
    return this.#events;
  }

  /** When an instance last came, changed or went; 0: never. */
  get changedAtMs(): number {
    return this.#events.at(-1)?.atMs ?? 0;
  }

  /** Instances that were there before the platform looked: they are listed from their registration on. */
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
