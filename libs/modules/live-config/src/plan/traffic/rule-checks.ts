/** Mistakes in authorization rules that the schema cannot see, and that leave a service open. */
import type { MeshSecurity } from '@corral/mesh';
import { nearest } from '@corral/primitives';
import { isDeepStrictEqual } from 'node:util';
import type { LevelDocument } from '../../values/effective.js';
import { valueAt } from '../../values/look-up.js';
import type { ValidatorIssue } from '../../values/validation/validate.js';

const SERVICES = '/meshSecurity/services';
/** Bounds the comparisons of names, which block the platform. */
const NAMES_MAX = 20;

/** A merge replaces a list as a whole, so a second document would drop the deny rules of the first. Proxies have no profiles. */
export function replacedDenyRules(
  { services = {} }: MeshSecurity,
  unmerged: readonly (readonly LevelDocument[])[],
): ValidatorIssue[] {
  const documents = unmerged.flatMap((level, index) =>
    level
      .filter(({ profile }) => profile === undefined)
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, value }) => ({ name: `"${name}"${index < unmerged.length - 1 ? ' of the defaults' : ''}`, value })),
  );
  return Object.keys(services).flatMap((service) => {
    const lists = documents.flatMap(({ name, value }) => {
      const rules = valueAt(value, `meshSecurity.services.${service}.deny`);
      return Array.isArray(rules) ? [{ name, rules: rules as readonly unknown[] }] : [];
    });
    const isInForce = (rule: unknown): boolean => lists.at(-1)!.rules.some((each) => isDeepStrictEqual(each, rule));
    return lists
      .slice(0, -1)
      .filter(({ rules }) => !rules.every(isInForce))
      .map(({ name }) => ({
        path: `${SERVICES}/${service}/deny`,
        message: `in document ${lists.at(-1)!.name} would replace the rules in document ${name}: put all of them in one list`,
      }));
  });
}

/**
 * Warnings, because rules should be in force before their service starts. A caller without a port is never registered, so an unknown one is
 * only suspect if it resembles a registered one.
 */
export function unknownServices({ services = {} }: MeshSecurity, registered: readonly string[]): ValidatorIssue[] {
  const known = new Set(registered);
  const warning = (path: string, name: string, similar: string | undefined): ValidatorIssue => ({
    path: `${SERVICES}/${path}`,
    message: `names "${name}", which is not registered${similar === undefined ? '' : `; did you mean "${similar}"?`}`,
    isWarning: true,
  });
  // Each name is compared with all services once, however many rules have it.
  const callers = new Map<string, string>();
  for (const [service, { allow = [], deny = [] }] of Object.entries(services)) {
    for (const [action, rules] of Object.entries({ deny, allow })) {
      for (const [index, { from = [] }] of rules.entries()) {
        const unknown = from.filter((name) => name !== '*' && !known.has(name) && !callers.has(name));
        for (const name of unknown) callers.set(name, `${service}/${action}/${index}/from`);
      }
    }
  }
  const called = Object.keys(services).filter((name) => !known.has(name));
  return [
    ...called.slice(0, NAMES_MAX).map((name) => warning(name, name, nearest(name, registered))),
    ...[...callers].slice(0, NAMES_MAX).flatMap(([name, path]) => {
      const similar = nearest(name, registered);
      return similar === undefined ? [] : [warning(path, name, similar)];
    }),
  ];
}
