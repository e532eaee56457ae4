import { ProblemError } from '@corral/api';
import type { Actor, Subject } from '@corral/api/internal';
import { ANONYMOUS, type Caller, hasRole, mayDo, ownerOf, type Role } from './access.js';

/** @throws ProblemError forbidden */
export function authorize(caller: Caller, role: Role, subject: Subject): void {
  if (mayDo(caller, role, subject)) return;
  throw new ProblemError('forbidden', `the token "${caller.name}" needs the role ${role} on ${describe(subject)}`);
}

/**
 * Requires at least the reader role, so it rejects viewers. `action` ends the error message, as in "… to subscribe". @throws ProblemError
 * forbidden
 */
export function authorizeReader(caller: Caller, subject: Subject, action: string): void {
  if (hasRole(caller, 'reader', subject)) return;
  throw new ProblemError(
    'forbidden',
    `the token "${caller.name}" needs the role reader on ${describe(subject)} to ${action}`,
  );
}

function describe(subject: Subject): string {
  switch (subject.kind) {
    case 'namespace':
    case 'neighbour':
      return `namespace "${subject.namespace}"`;
    case 'service':
      return `service "${subject.service}"`;
    case 'lock':
      return `lock, semaphore or election "${subject.lock}"`;
    case 'failover-group':
      return `failover group "${subject.group}"`;
    case 'shard-group':
      return `group of shards "${subject.group}"`;
    case 'everything':
      return 'all namespaces, services, locks and groups';
    case 'anything':
      return 'at least one namespace, service, lock or group';
  }
}

/** Who has done something, as history keeps it: with authentication the name of the token, and an author that the caller gives before it. */
export function authorOf(author: string | undefined, caller: Caller): string {
  if (caller === ANONYMOUS) return author ?? caller.name;
  const name = caller.displayName ?? caller.name;
  return author === undefined || author === name ? name : `${author} (${name})`;
}

export function actorOf(caller: Caller): Actor {
  return { name: caller.name, authorOf: (given) => authorOf(given, caller), identity: ownerOf(caller) ?? null };
}
