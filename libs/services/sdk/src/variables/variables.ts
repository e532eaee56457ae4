import type { ConfigTree } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import { PROTECTED_VARIABLES } from './protected-variables.js';
import { hiddenReason } from '@corral/live-config/internal';

export type Variables = Readonly<Record<string, string>>;

const VARIABLE = /^[\w-]+$/;

/**
 * Returns the variables of a release: the values that are in no section.
 * @throws Error for one that would let a writer of configuration run code in the process
 */
export function variablesOf(values: ConfigTree): Variables {
  const allowed = process.env['CORRAL_ENV_ALLOW']?.split(',').map((name) => name.trim()) ?? [];
  const entries = Object.entries(values).flatMap(([name, value]): [string, string][] => {
    if (!VARIABLE.test(name) || typeof value === 'object') return [];
    if (PROTECTED_VARIABLES.test(name) && !allowed.includes(name))
      throw new Error(`${name} is a protected variable; remove it, or list it in CORRAL_ENV_ALLOW`);
    if (String(value).includes('\0')) throw new Error(`${name} contains a NUL character, which a variable cannot hold`);
    return [[name, String(value)]];
  });
  return Object.fromEntries(entries);
}

/**
 * The environment wins over a release, as it does with dotenv. A change of such a variable has no effect, so it must never be reported as
 * applied.
 */
export class Environment {
  readonly #own: Readonly<Record<string, string | undefined>>;

  /** `own` are the variables that the process has been given by others than Corral. */
  constructor(own: Readonly<Record<string, string | undefined>>) {
    this.#own = own;
  }

  /** Returns the variables that take effect. */
  visible(variables: Variables): Variables {
    return Object.fromEntries(Object.entries(variables).filter(([name]) => !Object.hasOwn(this.#own, name)));
  }

  /** Returns why a release is not applied, if it changes a variable that the environment hides. */
  hiddenChange(before: Variables, after: Variables): string | undefined {
    const names = this.#hidden(after).filter((name) => before[name] !== after[name]);
    return names.length === 0 ? undefined : hiddenReason(names);
  }

  /** The values may be secrets, so only the names are logged. */
  logHidden(variables: Variables, log: Logger): void {
    const names = this.#hidden(variables).join(',');
    if (names !== '') log('warn', 'the environment hides variables of the release', { names });
  }

  #hidden(variables: Variables): string[] {
    return Object.keys(variables).filter(
      (name) => Object.hasOwn(this.#own, name) && this.#own[name] !== variables[name],
    );
  }
}
