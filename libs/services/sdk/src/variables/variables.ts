import type { ConfigSnapshot, RejectionReason } from '@corral/live-config';
import { type ConfigDocument, hiddenReason, spellingsOf } from '@corral/live-config/internal';
import type { Logger } from '@corral/primitives';

/** No runtime reads a name such as LaunchDarkly's `LD_SDK_KEY` or `PYTHON_SERVICE_URL`. Ruby's debugger does read `RUBY_DEBUG_PORT`. */
const OF_APPLICATION = '(?:LD|PYTHON|PERL|RUBY)_(?!DEBUG_)(?:.*_)?(?:URL|URI|ENDPOINT|HOST|PORT|KEY|TOKEN|SECRET|ID)$';

/** Variables that select the code that a process loads, whom it trusts, or where its traffic goes. */
export const PROTECTED_VARIABLES = new RegExp(
  `^(?!${OF_APPLICATION})(?:${[
    // The loader and the C library
    '(?:LD|DYLD|GLIBC|MALLOC)_.*|GCONV_PATH|LOCPATH|NLSPATH|HOSTALIASES|LOCALDOMAIN|RES_OPTIONS|TZDIR',
    // Shells, and programs that others start
    'PATH|HOME|TMPDIR|XDG_.*|SHELL|SHELLOPTS|BASHOPTS|BASH_.*|IFS|CDPATH|PS4|PROMPT_COMMAND|ZDOTDIR|EDITOR|VISUAL|PAGER',
    'BROWSER|LESSOPEN|SSH_ASKPASS|GIT_(?:SSH.*|EXEC_PATH|CONFIG.*|ASKPASS|PROXY_COMMAND|EXTERNAL_DIFF|PAGER|EDITOR)',
    // Runtimes
    'NODE_(?:OPTIONS|PATH|EXTRA_CA_CERTS|TLS_REJECT_UNAUTHORIZED|REPL_EXTERNAL_MODULE|COMPILE_CACHE)|NPM_CONFIG_.*|BUN_OPTIONS',
    'PYTHON.*|GUNICORN_CMD_ARGS|PERL.*|RUBY.*|GEM_(?:HOME|PATH)|BUNDLE_GEMFILE|LUA_(?:INIT|C?PATH).*|PHPRC|PHP_INI_SCAN_DIR',
    'CLASSPATH|JAVA_HOME|LOADER_PATH|.*JAVA_(?:TOOL_)?OPT(?:ION)?S|(?:JVM|CATALINA|MAVEN|GRADLE)_OPTS',
    'DOTNET_(?:STARTUP_HOOKS|ADDITIONAL_DEPS|ROOT)|CORECLR_.*|ERL_(?:[AZ]?FLAGS|LIBS)|GODEBUG',
    // Trust and routing
    'OPENSSL_.*|SSL_CERT_(?:FILE|DIR)|SSLKEYLOGFILE|(?:CURL|REQUESTS)_CA_BUNDLE|KRB5_CONFIG|(?:HTTPS?|ALL|NO)_PROXY|CORRAL_.*',
  ].join('|')})$`,
  'i',
);

export type Variables = Readonly<Record<string, string>>;

const VARIABLE = /^[\w:-]+$/;

/**
 * Returns the variables of a release: the values that are in no section. Null and an empty list are the empty text.
 * @throws Error for one that would let a writer of configuration run code in the process
 */
export function variablesOf({ documents, values }: Pick<ConfigSnapshot, 'documents' | 'values'>): Variables {
  const allowed = process.env['CORRAL_ENV_ALLOW']?.split(',').map((name) => name.trim()) ?? [];
  // The file of the local mode belongs to the user who runs the program.
  const isTrusted = Boolean(process.env['CORRAL_LOCAL']);
  const entries = Object.entries(values).flatMap(([name, given]): [string, string][] => {
    const value = given === null || (Array.isArray(given) && given.length === 0) ? '' : given;
    if (!VARIABLE.test(name) || typeof value === 'object') return [];
    if (!isTrusted && PROTECTED_VARIABLES.test(name) && !allowed.includes(name))
      throw new Error(`${name} is a protected variable; remove it, or list it in CORRAL_ENV_ALLOW`);
    if (String(value).includes('\0')) throw new Error(`${name} contains a NUL character, which a variable cannot hold`);
    return [[name, typeof value === 'number' ? spell(name, value, [...documents.values()]) : String(value)]];
  });
  return Object.fromEntries(entries);
}

/** Returns a number as its document has it, because the version `1.10` must not become `1.1`. */
function spell(name: string, value: number, documents: readonly ConfigDocument[]): string {
  const written = documents.flatMap((document) => [
    // A service's bundle has no parser of YAML, and a variable's key is at the start of its line.
    document.format === 'yaml'
      ? new RegExp(`^${name}: +([\\d.-]+)`, 'm').exec(document.content)?.[1]
      : spellingsOf(document).values[name],
    document.inheritedSpellings?.values[name],
  ]);
  return written.find((text) => /^-?\d+\.\d+$/.test(String(text)) && Number(text) === value) ?? String(value);
}

/** A login, systemd or a container's runtime sets these, so they are in the environment although nobody has chosen them. */
const LOGIN_VARIABLES = 'USER USERNAME LOGNAME MAIL HOSTNAME LANG LANGUAGE TERM DISPLAY PWD OLDPWD SHLVL'.split(' ');

/** The environment wins over a release, which is right only for a variable that somebody has set for that purpose. @throws Error */
export function checkLoginVariables(variables: Variables, environment: NodeJS.ProcessEnv, remedy: string): void {
  const hidden = LOGIN_VARIABLES.find(
    (name) => Object.hasOwn(variables, name) && (environment[name] ?? variables[name]) !== variables[name],
  );
  if (hidden === undefined) return;
  throw new Error(
    `the release sets ${hidden}, which the login's variable would hide; ${remedy}, or start with "env -u ${hidden}"`,
  );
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

  /** Returns the variables that take effect. @throws Error if a login's variable would hide one */
  visible(variables: Variables): Variables {
    checkLoginVariables(variables, this.#own, 'rename the key');
    return Object.fromEntries(Object.entries(variables).filter(([name]) => !Object.hasOwn(this.#own, name)));
  }

  /** Returns why a release is not applied, if it changes a variable that the environment hides. */
  hiddenChange(before: Variables, after: Variables): RejectionReason | undefined {
    const names = this.hidden(after).filter((name) => before[name] !== after[name]);
    return names.length === 0 ? undefined : hiddenReason(names);
  }

  /** The values may be secrets, so only the names are logged. */
  logHidden(variables: Variables, log: Logger): void {
    const names = this.hidden(variables).join(',');
    if (names !== '') log('warn', 'the environment hides variables of the release', { names });
  }

  /** Returns the names of the variables for which the environment has another value. */
  hidden(variables: Variables): string[] {
    return Object.keys(variables).filter(
      (name) => Object.hasOwn(this.#own, name) && this.#own[name] !== variables[name],
    );
  }
}
