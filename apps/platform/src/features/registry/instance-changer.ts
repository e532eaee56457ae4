import { ProblemError } from '@corral/api';
import { ownHostName } from '@corral/recipes/internal';
import { LOCAL_NAMES } from '@corral/registry/internal';
import { type Caller, type Changer, mayDo, ownerOf } from '@corral/serving';
import type { Call } from '../../core/operations/call.js';

/**
 * The fields that every writer of a service may change. Operators set the status and the weight. A program reports its activity in `drain`,
 * and must be able to do so during a rotation, when its instance still belongs to the old token.
 */
const FIELDS_OF_EVERY_WRITER: ReadonlySet<string> = new Set(['status', 'weight', 'drain']);

/**
 * Describes a caller that changes an instance of the service. Most fields require the token that owns the instance, or an admin; the lease
 * id proves nothing, because lists of instances show it. Only fields that get another value count, so that a program can repeat its
 * registration with a new token, as it does when it resumes a stream during a rotation.
 */
export function changerOf(caller: Caller, service: string): Changer {
  const checkNonOwner = (fields: readonly string[]): void => {
    if (fields.every((field) => FIELDS_OF_EVERY_WRITER.has(field))) return;
    if (mayDo(caller, 'admin', { kind: 'service', service })) return;
    const detail = `another token has registered the instance; only that token or an admin of service "${service}" can change more than its status, weight and drain`;
    throw new ProblemError('forbidden', detail);
  };
  return { caller: ownerOf(caller), checkNonOwner };
}

/** Returns where a request has come from. Every host has the local addresses, so the name of this platform's host stands for them. */
export function sourceOf(call: Call): string {
  const address = call.address.replace(/^::ffff:/, '');
  return LOCAL_NAMES.has(address) ? ownHostName() : address;
}
