import { ownHostName } from '@corral/recipes/internal';
import { LOCAL_NAMES } from '@corral/registry/internal';
import type { Call } from '../../core/operations/call.js';

/** Returns where a request has come from. Every host has the local addresses, so the name of this platform's host stands for them. */
export function sourceOf(call: Call): string {
  const address = call.address.replace(/^::ffff:/, '');
  return LOCAL_NAMES.has(address) ? ownHostName() : address;
}
