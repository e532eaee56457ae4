import type { Grant, Me, Role } from '@corral/platform/internal';
import { createContext, useContext } from 'react';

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
  const { grants } = useIdentity();
  return (role, subject) => mayDo(grants, role, subject);
}

/** What a user needs a role on: anything of some kinds, a whole namespace, or everything as an admin. */
export type Topic = readonly SubjectKind[] | 'everything' | 'whole-namespace';

/** The namespaces on which the user has a role. A role on one application gives none on its namespace. */
export const wholeNamespacesOf = ({ grants }: Me): readonly string[] =>
  grants.flatMap(({ namespace }) => (namespace === undefined || namespace.includes('/') ? [] : namespace));

/** Says whether the user has a role on a topic. */
export function useSees(): (topic: Topic) => boolean {
  const me = useIdentity();
  return (topic) => {
    if (topic === 'everything') return me.isAdminOfEverything;
    if (topic === 'whole-namespace') return wholeNamespacesOf(me).length > 0;
    return me.grants.some((grant) => topic.some((kind) => grant[kind] !== undefined));
  };
}

/** Whether a token may do something, by the same rules as the platform, so that the console offers nothing that would be refused. */

const ROLES: readonly Role[] = ['viewer', 'reader', 'writer', 'admin'];

/** What it would be done to: `{ services: 'pricing' }`. A namespace may be followed by one of its applications. */
type Subject = { readonly [Kind in SubjectKind]?: string };

/** What roles are granted on. */
type SubjectKind = Exclude<keyof Grant, 'role'>;

/** Whether the grants include the role on the subject. Without a subject: on anything. */
function mayDo(grants: readonly Grant[], role: Role, subject: Subject = {}): boolean {
  const [[kind, name] = []] = Object.entries(subject) as [keyof Subject, string][];
  return grants.some((grant) => {
    if (ROLES.indexOf(grant.role) < ROLES.indexOf(role)) return false;
    if (kind === undefined || name === undefined) return true;
    const granted = grant[kind];
    return (
      granted === '*' ||
      (kind === 'namespace'
        ? granted === name || granted === name.split('/')[0]
        : granted !== undefined && name.startsWith(granted))
    );
  });
}
