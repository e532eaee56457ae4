import type { SaslUsers } from '@corral/member';
import { decodeText, describeSystemError, type Logger, silentLogger } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { StartFailedError } from '../start-failure.js';

/** Who can log in by SASL, as a file says it. */
export interface SaslLogins {
  /** Undefined: no user has a password. */
  readonly users: SaslUsers | undefined;
  /** Set if clients can log in by Kerberos. */
  readonly kerberos: KerberosKey | undefined;
}

/** The key of the server in Kerberos. */
export interface KerberosKey {
  /** Undefined: any principal in the keytab. */
  readonly principal: string | undefined;
  /** Undefined: the keytab of the system. */
  readonly keytabFile: string | undefined;
}

/** Classes whose options name users. ZooKeeper takes `user_` options from any class, and so does `jaasLogins`. */
const PASSWORD_MODULE = /(?:Digest|Plain|Scram)LoginModule$/u;
const USER_PREFIX = 'user_';

/**
 * Reads a section of a JAAS file (`user_alice="secret"`, or `keyTab="…"`), or a file with lines of `alice:secret`. A JAAS file without
 * the section configures no login, as in ZooKeeper.
 * @throws StartFailedError
 */
export function readSaslLogins(location: string, section = 'Server', logger: Logger = silentLogger): SaslLogins {
  const file = pathOf(location);
  const text = readText(file);
  if (!isJaasText(text)) return { users: listedUsers(file, text, logger), kerberos: undefined };
  try {
    return jaasLogins(file, section, parseJaas(text).get(section) ?? []);
  } catch (error) {
    if (!(error instanceof JaasSyntaxError)) throw error;
    throw new StartFailedError(`${file}:${error.line} is not valid JAAS: ${error.message}`, { cause: error });
  }
}

/** Java's property may be a `file:` URL, and a leading `=` means "only this file". */
function pathOf(location: string): string {
  const path = location.replace(/^=/u, '');
  return path.startsWith('file:/') ? fileURLToPath(path) : path.replace(/^file:/u, '');
}

function readText(file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (error) {
    const reason = describeSystemError(error, file) ?? String(error);
    throw new StartFailedError(`failed to read the users of SASL: ${reason}`, { cause: error });
  }
}

function jaasLogins(file: string, section: string, modules: readonly LoginModule[]): SaslLogins {
  const keyModule = modules.find(({ className }) => className.endsWith('Krb5LoginModule'));
  const others = modules.filter((module) => module !== keyModule);
  const passwords = new Map<string, string>();
  for (const [key, option] of others.flatMap(({ options }) => [...options])) {
    if (key.startsWith(USER_PREFIX)) passwords.set(key.slice(USER_PREFIX.length), expanded(file, option));
  }
  const hasPasswords = passwords.size > 0 || others.some(({ className }) => PASSWORD_MODULE.test(className));
  if (modules.length > 0 && !hasPasswords && keyModule === undefined) {
    const allowed = 'modules with user_NAME options, DigestLoginModule and Krb5LoginModule';
    throw new StartFailedError(`the section ${section} of ${file} has another login module; allowed: ${allowed}`);
  }
  return {
    users: hasPasswords ? { passwordOf: (user) => passwords.get(user) } : undefined,
    kerberos: keyModule && kerberosKeyOf(file, keyModule),
  };
}

function kerberosKeyOf(file: string, { options }: LoginModule): KerberosKey {
  const [principal, keytab] = [options.get('principal'), options.get('keyTab')].map(
    (option) => option && expanded(file, option),
  );
  // Java takes the principal "*" for any.
  return { principal: principal === '*' ? undefined : principal, keytabFile: keytab && pathOf(keytab) };
}

/** Java replaces `${name}` by a system property. Taken literally, it would be a password that anyone can guess. */
function expanded(file: string, { line, value }: JaasOption): string {
  return value.replace(/\$\{([^{}]*)\}/gu, (_all, name: string) => {
    if (name === '/' || name === 'file.separator') return sep;
    if (name === 'user.home') return homedir();
    if (name === 'user.dir') return process.cwd();
    throw new StartFailedError(`${file}:${line} refers to a Java system property; write its value into the file`);
  });
}

function listedUsers(file: string, text: string, logger: Logger): SaslUsers {
  const users = new Map<string, string>();
  for (const [at, line] of text.split(/\r*\n|\r/u).entries()) {
    if (line.trim() === '' || line.trimStart().startsWith('#')) continue;
    const colon = line.indexOf(':');
    const user = line.slice(0, Math.max(colon, 0)).trim();
    // The line may hold a password, so it is not repeated.
    if (user === '') throw new StartFailedError(`${file}:${String(at + 1)} has no user; allowed: user:password`);
    const password = line.slice(colon + 1);
    if (password !== password.trim()) {
      logger('warn', 'kept blanks around a SASL password; remove them unless they belong to it', {
        file,
        line: at + 1,
      });
    }
    users.set(user, password);
  }
  if (users.size === 0) logger('warn', 'found no SASL users in the file', { file });
  return { passwordOf: (user) => users.get(user) };
}

// The syntax of a JAAS file: `Section { module.Class required key="value"; };`.

/** One entry of a section. */
interface LoginModule {
  readonly className: string;
  readonly options: ReadonlyMap<string, JaasOption>;
}

interface JaasOption {
  readonly value: string;
  readonly line: number;
}

/** The message never repeats the text, which may be a password. */
class JaasSyntaxError extends Error {
  override readonly name = 'JaasSyntaxError';

  constructor(
    readonly line: number,
    expected: string,
  ) {
    super(`expected ${expected}`);
  }
}

/** Beyond what Java accepts: `#` comments, any unquoted value, and missing semicolons. */
const BLANK = /(?:\s+|\/\*[\s\S]*?\*\/|(?:\/\/|#).*)*/uy;
const STRING = /"((?:[^"\\]|\\[\s\S])*)"/uy;
const NAME = /(?:(?!\/[/*])[^\s"{};=:])+/uy;
const BARE_VALUE = /(?:(?!\/[/*])[^\s";])+/uy;
const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** Whether the text begins like a JAAS file: with a section, or with one of Java's comments. */
function isJaasText(text: string): boolean {
  const scanner = new Scanner(text);
  return /^\s*\/[/*]/u.test(text) || (scanner.word(NAME) !== undefined && scanner.take('{'));
}

/** The login modules of each section. @throws JaasSyntaxError */
function parseJaas(text: string): ReadonlyMap<string, readonly LoginModule[]> {
  const scanner = new Scanner(text);
  const sections = new Map<string, LoginModule[]>();
  while (!scanner.isAtEnd) {
    const name = scanner.word(NAME) ?? scanner.fail('the name of a section');
    if (!scanner.take('{')) scanner.fail('{ after the name of a section');
    const modules: LoginModule[] = [];
    while (!scanner.take('}')) modules.push(readModule(scanner));
    scanner.take(';');
    if (!sections.has(name)) sections.set(name, modules);
  }
  return sections;
}

function readModule(scanner: Scanner): LoginModule {
  const className = scanner.word(NAME) ?? scanner.fail('a login module or }');
  const options = new Map<string, JaasOption>();
  for (let key = scanner.word(NAME), isFirst = true; key !== undefined; key = scanner.word(NAME), isFirst = false) {
    if (scanner.take('=')) {
      const value = scanner.word(BARE_VALUE) ?? scanner.fail('a value in double quotes');
      options.set(key, { value, line: scanner.line });
    } else if (!isFirst) {
      // The first word is the control flag, such as `required`.
      scanner.fail('= after the name of an option');
    }
  }
  scanner.take(';');
  return { className, options };
}

class Scanner {
  readonly #text: string;
  #at = 0;
  #line = 1;

  constructor(text: string) {
    this.#text = text;
  }

  get line(): number {
    return this.#line;
  }

  get isAtEnd(): boolean {
    this.#match(BLANK);
    return this.#at === this.#text.length;
  }

  take(symbol: string): boolean {
    this.#match(BLANK);
    if (this.#text[this.#at] !== symbol) return false;
    this.#at += 1;
    return true;
  }

  /** A string in double quotes, or what the pattern matches. */
  word(unquoted: RegExp): string | undefined {
    this.#match(BLANK);
    const quoted = this.#match(STRING)?.[1];
    return quoted === undefined ? this.#match(unquoted)?.[0] : unescaped(quoted);
  }

  fail(expected: string): never {
    throw new JaasSyntaxError(this.#line, expected);
  }

  #match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match === null) return null;
    this.#at += match[0].length;
    this.#line += match[0].split(/\r\n?|\n/u).length - 1;
    return match;
  }
}

/** The escapes of Java's `StreamTokenizer`. */
function unescaped(text: string): string {
  return text.replace(/\\(?:([0-3][0-7]{0,2}|[4-7][0-7]?)|([\s\S]))/gu, (_all, octal?: string, other: string = '') =>
    octal === undefined ? (ESCAPES[other] ?? other) : String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
