import type { Subject } from '@corral/api/internal';

/** This file defines the roles, the grants that scope them, and the functions that decide whether a caller is authorized. */

/**
 * The roles, each of which includes those before it. A `viewer` reads, a `reader` also sees secrets and acknowledges releases, a `writer`
 * also registers and publishes, and an `admin` also changes the rules, such as schemas and keys.
 */
export const ROLES = ['viewer', 'reader', 'writer', 'admin'] as const;

/** What a token may do. */
export type Role = (typeof ROLES)[number];

/** A role with its scope: a namespace of the configuration, or services, locks and groups by a prefix of their names. */
export interface Grant {
  readonly role: Role;
  /** A namespace, one of its applications as `namespace/application`, or `*` for all. */
  readonly namespace?: string | undefined;
  /** A prefix of service names, or `*` for all. */
  readonly services?: string | undefined;
  /** A prefix of lock, semaphore and election names, or `*` for all. */
  readonly locks?: string | undefined;
  /** A prefix of failover group names, or `*` for all. */
  readonly failover?: string | undefined;
  /** A prefix of shard group names, or `*` for all. */
  readonly sharding?: string | undefined;
}

/** An authenticated caller. */
export interface Caller {
  /** The unique name of the token, or its subject. What the caller registers is owned by this name, and the audit log records it. */
  readonly name: string;
  /** The name that is shown as the author of changes. Users of an OpenID provider may choose it themselves, so it grants nothing. */
  readonly displayName?: string | undefined;
  readonly grants: readonly Grant[];
}

/** The grant that permits everything, including access to znodes and sessions, which requires `*` in every scope. */
export const EVERYTHING = {
  role: 'admin',
  namespace: '*',
  services: '*',
  locks: '*',
  failover: '*',
  sharding: '*',
} as const satisfies Required<Grant>;

/** The identity of every caller while authentication is off. */
export const ANONYMOUS: Caller = { name: 'anonymous', grants: [EVERYTHING] };

/** The caller of a request, and the address that the request came from. */
export interface Requester {
  readonly caller: Caller;
  /** An IP address. */
  readonly address: string;
}

/** Returns the key under which limits are counted: the name of the token, or the address while authentication is off. */
export function limitKeyOf({ address, caller }: Requester): string {
  return caller === ANONYMOUS ? address : caller.name;
}

/** The owner of the caller's registrations; `undefined` while authentication is off. */
export function ownerOf(caller: Caller): string | undefined {
  return caller === ANONYMOUS ? undefined : caller.name;
}

/** Whether the caller may use an operation for this role. Operations for `reader` are open to viewers; see `hasRole`. */
export function mayDo(caller: Caller, role: Role, subject: Subject): boolean {
  return hasRole(caller, role === 'reader' ? 'viewer' : role, subject);
}

/** Returns the items whose subjects the caller may read. */
export function readable<Item>(caller: Caller, items: readonly Item[], subjectOf: (item: Item) => Subject): Item[] {
  return items.filter((item) => mayDo(caller, 'reader', subjectOf(item)));
}

/** Whether the caller has the role, or a higher one, on the subject. Secrets and acknowledgements require `reader` in this sense. */
export function hasRole(caller: Caller, role: Role, subject: Subject): boolean {
  if (subject.kind === 'everything') return PARTS.every((part) => hasAllOf(caller, role, part));
  return caller.grants.some((grant) => ROLES.indexOf(grant.role) >= ROLES.indexOf(role) && covers(grant, subject));
}

/** The kinds of scope that a grant can name. */
const PARTS = ['namespace', 'services', 'locks', 'failover', 'sharding'] as const;

function hasAllOf({ grants }: Caller, role: Role, part: (typeof PARTS)[number]): boolean {
  return grants.some((grant) => ROLES.indexOf(grant.role) >= ROLES.indexOf(role) && grant[part] === '*');
}

function covers(
  { failover, locks, namespace, services, sharding }: Grant,
  subject: Exclude<Subject, { kind: 'everything' }>,
): boolean {
  switch (subject.kind) {
    case 'namespace':
      if (namespace === '*' || namespace === subject.namespace) return true;
      return subject.application !== undefined && namespace === `${subject.namespace}/${subject.application}`;
    case 'neighbour':
      return namespace === '*' || namespace?.split('/')[0] === subject.namespace;
    case 'service':
      return isPrefixOf(services, subject.service);
    case 'lock':
      return isPrefixOf(locks, subject.lock);
    case 'failover-group':
      return isPrefixOf(failover, subject.group);
    case 'shard-group':
      return isPrefixOf(sharding, subject.group);
    case 'anything':
      return true;
  }
}

function isPrefixOf(prefix: string | undefined, name: string): boolean {
  return prefix === '*' || (prefix !== undefined && name.startsWith(prefix));
}
