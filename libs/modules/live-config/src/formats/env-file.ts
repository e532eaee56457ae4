/** Reads `.env` files, which have no specification. Where their readers disagree, the file names its dialect, or is rejected. */
import { ENCRYPT_MARK, UNENCRYPTED_MARK } from '../encryption/encrypted-document.js';
import { isEncrypted } from '../encryption/encrypted-value.js';
import { looksSecret } from '../encryption/secret-names.js';
import { ParseError, TooLargeError } from '../errors.js';
import { limits } from '../limits.js';
import { type EnvCursor, pythonValue, readRaw, shellValue } from './env-values.js';

const BLANK = /[^\S\n]*(?:#.*)?(?:\n|$)/uy;
const DIALECT = /[^\S\n]*#\s*corral-dialect:[ \t]*(\S*)/uy;
const NAME = /[^\S\n]*(?:export[ \t]+)?([\w.-]+)([ \t]*=[ \t]*)/uy;
const DIALECTS = ['shell', 'node', 'python'];
const REMEDY = 'begin the file with "# corral-dialect: shell", or node or python';

/** `text` has only line feeds. @throws ParseError that names the variable, and never quotes a value | TooLargeError */
export async function parseEnv(text: string, document: string): Promise<Record<string, string>> {
  const { parse } = await import('dotenv');
  const nodeValue = (raw: string): string => parse(`V=${raw}`)['V'] ?? '';
  const values = new Map<string, string>();
  const cursor = new Cursor(text, document, values);
  let dialect: string | undefined;
  while (cursor.at < text.length) {
    cursor.name = undefined;
    dialect = cursor.take(DIALECT)?.[1] ?? dialect;
    if (dialect !== undefined && !DIALECTS.includes(dialect)) cursor.fail('the dialect must be shell, node or python');
    if (cursor.take(BLANK)) continue;
    const [, name = '', equals = ''] = cursor.take(NAME) ?? cursor.fail('expected NAME=value');
    cursor.name = name;
    const start = cursor.at;
    if (dialect === 'shell') {
      values.set(name, shellValue(cursor, equals));
    } else {
      const raw = readRaw(cursor, { hashIsText: dialect === 'python' });
      const doubt = dialect === undefined ? doubtAbout(raw, nodeValue(raw), cursor) : undefined;
      if (doubt !== undefined) cursor.fail(`${doubt}; ${REMEDY}`, start);
      values.set(name, dialect === 'python' ? pythonValue(raw, cursor) : nodeValue(raw));
    }
    const value = values.get(name)!;
    const isMarked = [ENCRYPT_MARK, UNENCRYPTED_MARK].some((mark) => value.startsWith(mark));
    // A password must not become plain text by being quoted in a value that has a harmless name.
    if (cursor.expandedSecrets.splice(0).length > 0 && !isMarked && !looksSecret(name, value))
      values.set(name, ENCRYPT_MARK + value);
    if (!cursor.take(BLANK)) cursor.fail('unexpected text after the closing quote');
  }
  return Object.fromEntries(values);
}

/** Why the dotenv package, Node.js and python-dotenv would not agree on a value, or a shell would expand it. */
function doubtAbout(raw: string, inNode: string, cursor: EnvCursor): string | undefined {
  if ((raw.startsWith("'") ? /\$\{/u : /\$[A-Za-z_{]/u).test(raw)) return 'only some readers expand "$"';
  if (raw.startsWith('`')) return 'only some readers take "`" for a quote';
  // Node.js keeps \r, which both libraries decode.
  const isSame = pythonValue(raw, cursor) === inNode && !(raw.startsWith('"') && raw.includes('\\r'));
  return isSame ? undefined : 'readers disagree about its backslashes';
}

class Cursor implements EnvCursor {
  at = 0;
  /** The variable that is being read. */
  name: string | undefined;
  /** The variables that this value refers to, and that look like secrets. */
  readonly expandedSecrets: string[] = [];
  #expandedLength = 0;

  constructor(
    readonly text: string,
    readonly document: string,
    readonly values: ReadonlyMap<string, string>,
  ) {}

  take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.at;
    const match = pattern.exec(this.text) ?? undefined;
    if (match !== undefined) this.at = pattern.lastIndex;
    return match;
  }

  fail(reason: string, at = this.at): never {
    throw ParseError.at(this.document, this.text, at, this.name === undefined ? reason : `${this.name}: ${reason}`);
  }

  expand(name: string, orElse: (value: string | undefined) => string | undefined): string {
    const known = this.values.get(name);
    // Only a whole value is encrypted or decrypted.
    if (known !== undefined && (known.startsWith(ENCRYPT_MARK) || isEncrypted(known))) {
      this.fail('it refers to a secret; write the whole value as a secret of its own');
    }
    const value =
      orElse(known) ??
      this.fail('it refers to a variable that no earlier line sets; Corral does not read the environment');
    if (value === known && looksSecret(name, value)) this.expandedSecrets.push(name);
    // References to references grow exponentially.
    this.#expandedLength += value.length;
    if (this.#expandedLength <= limits.documentBytesMax) return value;
    throw new TooLargeError(`expanded size of ${this.document}`, this.#expandedLength, limits.documentBytesMax);
  }
}
