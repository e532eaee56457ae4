import type { Grant, Role } from '@corral/platform/internal';

/** Whether a token may do something, by the same rules as the platform, so that the console offers nothing that would be refused. */

const ROLES: readonly Role[] = ['viewer', 'reader', 'writer', 'admin'];

/** What it would be done to: `{ services: 'pricing' }`. A namespace may be followed by one of its applications. */
export type Subject = { readonly [Kind in SubjectKind]?: string };

/** What roles are granted on. */
export type SubjectKind = Exclude<keyof Grant, 'role'>;

/** Whether the grants include the role on the subject. Without a subject: on anything. */
export function mayDo(grants: readonly Grant[], role: Role, subject: Subject = {}): boolean {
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
