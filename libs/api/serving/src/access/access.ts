import type { Subject } from '@corral/api/internal';
import type { Login } from '@corral/live-config/internal';
import { owningServiceOf } from '@corral/primitives';

/** This file defines the roles, the grants that scope them, and the functions that decide whether a caller is authorized. */

/**
 * The roles. A `viewer` reads. An `editor` also changes configuration, and a `reader` instead also sees secrets and acknowledges releases.
 * A `writer` does both and registers, and an `admin` also changes the rules, such as schemas and keys.
 */
export const ROLES = ['viewer', 'editor', 'reader', 'writer', 'admin'] as const;

/** What a token may do. */
export type Role = (typeof ROLES)[number];

/** The roles that each role includes. */
const INCLUDED: Readonly<Record<Role, readonly Role[]>> = {
  viewer: ['viewer'],
  editor: ['viewer', 'editor'],
  reader: ['viewer', 'reader'],
  writer: ['viewer', 'editor', 'reader', 'writer'],
  admin: ROLES,
};

/** A role with its scope: a namespace of the configuration, or services, locks and groups by their names. See `coversName`. */
export interface Grant {
  readonly role: Role;
  /** A namespace, one of its applications as `namespace/application`, or `*` for all. */
  readonly namespace?: string | undefined;
  /** The only section of keys that an editor may change, such as `flags`. */
  readonly section?: string | undefined;
  /** A service, a prefix such as `shop-`, or `*` for all. */
  readonly services?: string | undefined;
  /** Like `services`, but only for the lanes of those services, so that a preview cannot take their ordinary calls. */
  readonly lanes?: string | undefined;
  /** A lock, semaphore or election, a prefix such as `pricing.`, or `*` for all. */
  readonly locks?: string | undefined;
  /** A failover group, a prefix such as `shop-`, or `*` for all. */
  readonly failover?: string | undefined;
  /** A shard group, a prefix such as `shop-`, or `*` for all. */
  readonly sharding?: string | undefined;
}

/** An authenticated caller. */
export interface Caller {
  /** The unique name of the token, or its subject. What the caller registers is owned by this name, and the audit log records it. */
  readonly name: string;
  /** The name that is shown as the author of changes. Users of an OpenID provider may choose it themselves, so it grants nothing. */
  readonly displayName?: string | undefined;
  readonly grants: readonly Grant[];
  /** Set for a user of an OpenID provider. */
  readonly login?: Login | undefined;
}

/** The grant that permits everything, including access to znodes and sessions, which requires `*` in every scope. */
export const EVERYTHING = {
  role: 'admin',
  namespace: '*',
  services: '*',
  locks: '*',
  failover: '*',
  sharding: '*',
} as const satisfies Required<Omit<Grant, 'lanes' | 'section'>>;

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

/** Whether the caller has the role, or one that includes it, on the subject. Secrets and acknowledgements require `reader` in this sense. */
export function hasRole(caller: Caller, role: Role, subject: Subject): boolean {
  if (subject.kind === 'everything') return PARTS.every((part) => hasAllOf(caller, role, part));
  return caller.grants.some((grant) => includes(grant, role) && covers(grant, subject));
}

/** A later version may have stored a role that this one does not know, which permits nothing. */
const includes = (grant: Grant, role: Role): boolean =>
  Object.hasOwn(INCLUDED, grant.role) && INCLUDED[grant.role].includes(role);

/** Returns the only sections in which the caller may change keys of the subject, or `undefined` if it may change all. */
export function sectionsOf({ grants }: Caller, subject: Subject): string[] | undefined {
  const sections = grants
    .filter((grant) => hasRole({ name: '', grants: [grant] }, 'editor', subject))
    .map(({ section }) => section);
  return sections.includes(undefined) ? undefined : (sections as string[]);
}

/** The kinds of scope that a grant can name. */
const PARTS = ['namespace', 'services', 'locks', 'failover', 'sharding'] as const;

function hasAllOf({ grants }: Caller, role: Role, part: (typeof PARTS)[number]): boolean {
  return grants.some((grant) => includes(grant, role) && grant[part] === '*');
}

function covers(
  { failover, lanes, locks, namespace, services, sharding }: Grant,
  subject: Exclude<Subject, { kind: 'everything' }>,
): boolean {
  switch (subject.kind) {
    case 'namespace':
      if (namespace === '*' || namespace === subject.namespace) return true;
      return subject.application !== undefined && namespace === `${subject.namespace}/${subject.application}`;
    case 'neighbour':
      return namespace === '*' || namespace?.split('/')[0] === subject.namespace;
    case 'service':
      return coversService(services, subject.service);
    case 'lanes':
      return coversService(services, subject.service) || coversService(lanes, subject.service);
    case 'lock':
      return coversName(locks, subject.lock);
    case 'failover-group':
      return coversName(failover, subject.group);
    case 'shard-group':
      return coversName(sharding, subject.group);
    case 'anything':
      return true;
  }
}

/** The processes of a service that only consume belong to it. */
function coversService(granted: string | undefined, service: string): boolean {
  return coversName(granted, service) || coversName(granted, owningServiceOf(service));
}

/** A grant names one service, lock or group. It is a prefix only if it ends in a separator or a star, so `orders` is not `orders-db`. */
export function coversName(granted: string | undefined, name: string): boolean {
  if (granted === undefined) return false;
  if (granted.endsWith('*')) return name.startsWith(granted.slice(0, -1));
  return /[-._:]$/u.test(granted) ? name.startsWith(granted) : name === granted;
}
