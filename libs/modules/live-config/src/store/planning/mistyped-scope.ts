import { InvalidInputError } from '../../values/errors.js';
import { describeScope, isSlipOf, type Scope } from '../../values/names.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { skipUnreadable } from './application-warnings.js';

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
