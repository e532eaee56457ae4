import { ProblemError } from '@corral/api';
import { type Actor, type Subject, theNamespace } from '@corral/api/internal';
import type { Rights } from '@corral/live-config/internal';
import { ANONYMOUS, type Caller, hasRole, mayDo, ownerOf, type Role, sectionsOf } from './access.js';

/** @throws ProblemError forbidden */
export function authorize(caller: Caller, role: Role, subject: Subject): void {
  if (mayDo(caller, role, subject)) return;
  throw refusal(caller, role === 'reader' ? 'viewer' : role, subject, '');
}

/**
 * Requires at least the reader role, so it rejects viewers. `action` ends the error message, as in "… to subscribe". @throws ProblemError
 * forbidden
 */
export function authorizeReader(caller: Caller, subject: Subject, action: string): void {
  if (hasRole(caller, 'reader', subject)) return;
  throw refusal(caller, 'reader', subject, ` to ${action}`);
}

/** Requires a grant for all keys of the subject, for an operation that has no plan whose keys could decide. @throws ProblemError forbidden */
export function authorizeAllSections(caller: Caller, subject: Subject): void {
  if (sectionsOf(caller, subject) !== undefined) throw refusal(caller, 'editor', subject, ' for all sections');
}

/** Returns what the store must know about the caller to judge its releases and searches. */
export function rightsOf(caller: Caller): Rights {
  return {
    name: caller.name,
    login: caller.login,
    mayRead: (scope) => hasRole(caller, 'viewer', theNamespace(scope)),
    mayReadSecrets: (scope) => hasRole(caller, 'reader', theNamespace(scope)),
    sectionsIn: (scope) => sectionsOf(caller, theNamespace(scope)),
  };
}

/** Suggests the smallest grant that would do, because an operator who has to guess gives too much. */
function refusal({ name }: Caller, role: Role, subject: Subject, purpose: string): ProblemError {
  const scope = smallestScopeOf(subject);
  const remedy = scope === undefined ? '' : `; add the grant ${role}:${scope}`;
  return new ProblemError(
    'forbidden',
    `the token "${name}" needs the role ${role} on ${describe(subject)}${purpose}${remedy}`,
  );
}

function smallestScopeOf(subject: Subject): string | undefined {
  switch (subject.kind) {
    case 'namespace':
      return `namespace=${subject.namespace}${subject.application === undefined ? '' : `/${subject.application}`}`;
    case 'neighbour':
      return `namespace=${subject.namespace}`;
    case 'service':
      return `services=${subject.service}`;
    case 'lanes':
      return `lanes=${subject.service}`;
    case 'lock':
      return `locks=${subject.lock}`;
    case 'failover-group':
      return `failover=${subject.group}`;
    case 'shard-group':
      return `sharding=${subject.group}`;
    case 'everything':
      return 'all';
    case 'anything':
      return undefined;
  }
}

function describe(subject: Subject): string {
  switch (subject.kind) {
    case 'namespace':
    case 'neighbour':
      return `namespace "${subject.namespace}"`;
    case 'service':
      return `service "${subject.service}"`;
    case 'lanes':
      return `the lanes of service "${subject.service}"`;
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
