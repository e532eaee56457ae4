import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { SaslUsers } from '@corral/member';
import { decodeText, describeSystemError, type Logger, silentLogger } from '@corral/primitives';
import { isJaasText, type JaasOption, JaasSyntaxError, type LoginModule, parseJaas } from './jaas-file.js';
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
