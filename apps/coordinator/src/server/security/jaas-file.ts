/** The syntax of a JAAS file: `Section { module.Class required key="value"; };`. */

/** One entry of a section. */
export interface LoginModule {
  readonly className: string;
  readonly options: ReadonlyMap<string, JaasOption>;
}

export interface JaasOption {
  readonly value: string;
  readonly line: number;
}

/** The message never repeats the text, which may be a password. */
export class JaasSyntaxError extends Error {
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
export function isJaasText(text: string): boolean {
  const scanner = new Scanner(text);
  return /^\s*\/[/*]/u.test(text) || (scanner.word(NAME) !== undefined && scanner.take('{'));
}

/** The login modules of each section. @throws JaasSyntaxError */
export function parseJaas(text: string): ReadonlyMap<string, readonly LoginModule[]> {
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
