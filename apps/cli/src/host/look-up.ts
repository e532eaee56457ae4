import { lastKnownLookup } from '@corral/client/internal';
import type { LookupFunction } from 'node:net';

const lookup = lastKnownLookup();

/** Looks a name up, and returns a `lookup` that then answers in time. A name server that is off would use up a request's time limit alone. */
export function lookUpFirst(host: string): Promise<LookupFunction> {
  return new Promise((resolve) => lookup(host, {}, () => resolve(lookup)));
}
