import { hasRole, sectionsOf, type Subject as PlatformSubject } from '@corral/serving/rules';
import { createContext, useContext } from 'react';
import type { Grant, Me, Role } from '../api/types.js';

/** Set by the shell, once the platform has said who is there. */
export const IdentityContext = createContext<Me>({
  name: '',
  isAuthenticated: false,
  isAdminOfEverything: false,
  grants: [],
});

/** Who uses the console. */
export const useIdentity = (): Me => useContext(IdentityContext);

/** Says what the user may do: `may('writer', { services: 'pricing' })`. What they may not do is not offered. */
export function useMay(): (role: Role, subject?: Subject) => boolean {
  const me = useIdentity();
  return (role, subject = {}) => hasRole(me, role, platformSubjectOf(subject));
}

/** Whether the user may edit every key of the subject, and not only those of some sections. */
export function useEditsAllOf(subject: Subject): boolean {
  return sectionsOf(useIdentity(), platformSubjectOf(subject)) === undefined;
}

/** What a user needs a role on: anything of some kinds, a whole namespace, or everything as an admin. */
export type Topic = readonly SubjectKind[] | 'everything' | 'whole-namespace';

/** The namespaces on which the user has a role. A role on one application gives none on its namespace. */
export const wholeNamespacesOf = ({ grants }: Me): readonly string[] =>
  grants.flatMap(({ namespace }) => (namespace === undefined || namespace.includes('/') ? [] : namespace));

/** Whether the user is there only to change flags, so that the other views would only distract. */
export const editsOnlyFlags = ({ grants }: Me): boolean =>
  grants.length > 0 && grants.every(({ section }) => section?.split('.')[0] === 'flags');

/** Says whether the user has a role on a topic. */
export function useSees(): (topic: Topic) => boolean {
  const me = useIdentity();
  return (topic) => {
    if (topic === 'everything') return me.isAdminOfEverything;
    if (topic === 'whole-namespace') return wholeNamespacesOf(me).length > 0;
    return me.grants.some((grant) => topic.some((kind) => grant[kind] !== undefined));
  };
}

/** What it would be done to: `{ services: 'pricing' }`. A namespace may be followed by one of its applications. */
type Subject = { readonly [Kind in SubjectKind]?: string };

/** What roles are granted on. */
type SubjectKind = Exclude<keyof Grant, 'role' | 'section'>;

function platformSubjectOf({ failover, locks, namespace, services, sharding }: Subject): PlatformSubject {
  if (services !== undefined) return { kind: 'service', service: services };
  if (locks !== undefined) return { kind: 'lock', lock: locks };
  if (failover !== undefined) return { kind: 'failover-group', group: failover };
  if (sharding !== undefined) return { kind: 'shard-group', group: sharding };
  if (namespace === undefined) return { kind: 'anything' };
  const [name = '', application] = namespace.split('/');
  return { kind: 'namespace', namespace: name, application };
}
