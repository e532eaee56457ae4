import { InvalidInputError } from '../../values/errors.js';
import { describeScope, type Scope } from '../../values/names.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { skipUnreadable } from './application-warnings.js';

/** Below this length, one letter makes another word, as in `cart` and `card`. */
const WORD_LENGTH_MIN = 5;

/** Whether two names differ by one slip of the finger. Siblings such as `web` and `web2`, or `node-a` and `node-b`, do not. */
export function isSlipOf(name: string, known: string): boolean {
  const [one = '', other = ''] = [name, known].map((each) => each.toLowerCase().replaceAll('_', '-'));
  if (one === other) return name !== known;
  const stemOf = (each: string): string => each.replace(/-[a-z]$|-?\d+/gu, '');
  if (one === '' || stemOf(one) === stemOf(other)) return false;
  let [from, to] = [0, 1];
  while (one[from] === other[from]) from += 1;
  while (to <= Math.min(one.length, other.length) - from && one.at(-to) === other.at(-to)) to += 1;
  const [a = '', b = ''] = [one, other].map((each) => each.slice(from, each.length - to + 1));
  if (a.length === 1 && b.length === 1) return one.length >= WORD_LENGTH_MIN;
  return a.length + b.length === 1 || (a.length === 2 && b === `${a[1]}${a[0]}`);
}

/** A first release creates its scope, so a mistyped name would succeed and reach nobody. `siblings` are known to be other applications. */
export async function checkIsMeant(
  scope: Scope,
  reader: ScopeReader,
  siblings: readonly (string | undefined)[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const { application = '', namespace } = scope;
  const [applications, namespaces] = await Promise.all(
    [reader.applications(namespace, signal), reader.namespaces(signal)].map((read): Promise<string[]> =>
      read.catch(skipUnreadable),
    ),
  );
  const candidates = namespaces!.includes(namespace)
    ? applications!
        .filter((each) => isSlipOf(application, each) && !siblings.includes(each))
        .map((each) => ({ namespace, application: each }))
    : namespaces!.filter((each) => isSlipOf(namespace, each)).map((each) => ({ ...scope, namespace: each }));
  for (const meant of candidates) {
    if ((await reader.current(meant, signal)).current.stable === undefined) continue;
    // A writer may have no right to learn the names of other namespaces.
    const other = meant.namespace === namespace ? describeScope(meant) : 'the same scope in another namespace';
    throw new InvalidInputError(
      describeScope(scope),
      `is new, and differs by one letter from ${other}; correct the name, or create it with --force`,
    );
  }
}
