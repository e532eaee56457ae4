import type { InstanceList } from '@corral/api';
import { unpooled } from '@corral/client/internal';
import { type InstanceFilter as LibraryFilter, matchesFilter, type ServiceInstance } from '@corral/registry';
import type { ServiceState } from './service-feed.js';

/** Which instances are asked for. */
export interface InstanceFilter extends LibraryFilter {
  readonly status?: string;
}

/** Answers kept for one state of a service; beyond, those to further filters are made anew for each request. */
const ANSWERS_MAX = 64;

/** A state is a new object after every change, so its answers go with it. */
const answers = new WeakMap<ServiceState, Map<string, unknown>>();

/** An answer that is made once for each state of a service; the key says what was asked for, and in which form. */
export function onceForState<Answer>(state: ServiceState, key: string, make: () => Answer): Answer {
  const known = answers.get(state) ?? new Map<string, unknown>();
  answers.set(state, known);
  const found = known.get(key);
  if (found !== undefined) return found as Answer;
  const made = make();
  const answer = Buffer.isBuffer(made) ? (unpooled(made) as Answer) : made;
  if (known.size < ANSWERS_MAX) known.set(key, answer);
  return answer;
}

/** Tells filters apart. */
export function filterKey(filter: InstanceFilter): string {
  const { status, zone, version, healthy, tags, metadata } = filter;
  return isFiltered(filter) ? JSON.stringify([status, zone, version, healthy, tags, metadata]) : '';
}

/** Whether anything is left out at all. */
export function isFiltered({ status, zone, version, healthy, tags, metadata }: InstanceFilter): boolean {
  return (status ?? zone ?? version ?? healthy ?? tags ?? metadata) !== undefined;
}

/** The instances that fit. */
export function filterInstances(state: ServiceState, filter: InstanceFilter): ServiceInstance[] {
  return [...state.instances.values()].filter((instance) => fits(instance, filter));
}

/** The answer to a list with a filter, as JSON: encoded once for each state of a service and each filter. */
export function filteredListBytes(service: string, state: ServiceState, filter: InstanceFilter): Buffer {
  return onceForState(state, `json ${filterKey(filter)}`, () => {
    const { revision, preserved } = state;
    const list: InstanceList = {
      service,
      revision,
      preserved,
      guarded: preserved,
      instances: filterInstances(state, filter),
    };
    return Buffer.from(JSON.stringify(list));
  });
}

function fits(instance: ServiceInstance, filter: InstanceFilter): boolean {
  return (filter.status === undefined || instance.status === filter.status) && matchesFilter(instance, filter);
}
