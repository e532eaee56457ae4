import type { InstanceList } from '@corral/api';
import { type InstanceFilter as LibraryFilter, matchesFilter, type ServiceInstance } from '@corral/registry';
import { isOfferedAt } from '@corral/serving';
import type { FeedEvent } from '../../core/feeds/feed.js';
import type { ServiceState } from './registry-feeds.js';

/** The filter with which a caller selects instances. */
export interface InstanceFilter extends LibraryFilter {
  readonly status?: string;
}

/** One state of a service caches this many selections. Selections for further filters are computed for each request. */
const SELECTIONS_MAX = 64;

/** A state is a new object after every change, so its cached selections are garbage collected with it. */
const selections = new WeakMap<ServiceState, Map<string, InstanceSelection>>();

/**
 * The instances of one state that match a filter. The JSON is built on demand, because each transport encodes a selection once, and gRPC
 * does not need it.
 */
export class InstanceSelection implements FeedEvent {
  readonly kind = 'full';

  constructor(readonly list: InstanceList) {}

  get revision(): string {
    return this.list.revision;
  }

  get text(): string {
    return JSON.stringify(this.list);
  }
}

/** Returns the same object for the same state and filter, so that its encoded bytes are shared. */
export function selectionOf(
  service: string,
  state: ServiceState,
  filter: InstanceFilter,
  listenAddress: string,
): InstanceSelection {
  let known = selections.get(state);
  if (known === undefined) selections.set(state, (known = new Map<string, InstanceSelection>()));
  const key = filterKey(filter);
  let selection = known.get(key);
  if (selection === undefined) {
    const { preserved, revision } = state;
    const instances = [...state.instances.values()].filter(
      (instance) => fits(instance, filter) && (filter.healthy !== true || isOfferedAt(listenAddress, instance)),
    );
    selection = new InstanceSelection({ service, revision, preserved, instances });
    if (known.size < SELECTIONS_MAX) known.set(key, selection);
  }
  return selection;
}

function filterKey(filter: InstanceFilter): string {
  const { status, zone, version, healthy, tags, metadata } = filter;
  return isFiltered(filter) ? JSON.stringify([status, zone, version, healthy, tags, metadata]) : '';
}

/** Whether the filter has any condition. */
export function isFiltered({ status, zone, version, healthy, tags, metadata }: InstanceFilter): boolean {
  return (status ?? zone ?? version ?? healthy ?? tags ?? metadata) !== undefined;
}

function fits(instance: ServiceInstance, filter: InstanceFilter): boolean {
  return (filter.status === undefined || instance.status === filter.status) && matchesFilter(instance, filter);
}
