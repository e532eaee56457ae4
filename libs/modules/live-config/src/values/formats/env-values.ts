/** One value of a `.env` file, as a shell and as python-dotenv read it. */

export interface EnvCursor {
  readonly text: string;
  readonly at: number;
  /** Moves past a match of a sticky pattern. */
  take(pattern: RegExp): RegExpExecArray | undefined;
  fail(reason: string): never;
  /** Resolves a reference. `choose` gets the value that an earlier line has set; it fails if the result is `undefined`. */
  expand(name: string, choose: (value: string | undefined) => string | undefined): string;
}

const QUOTED = /(["'])(?:\\\1|(?!\1)[^])*\1/uy;
const UP_TO_COMMENT = /(?:[^#\n]|(?<=\S)#)*/uy;
const PYTHON_ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** A value as it is written for python-dotenv, with its quotes. */
export function readRaw(cursor: EnvCursor): string {
  const { text } = cursor;
  if (/["']/u.test(text[cursor.at] ?? '')) return cursor.take(QUOTED)?.[0] ?? cursor.fail('the quote is not closed');
  const [raw] = cursor.take(UP_TO_COMMENT)!;
  // python-dotenv takes a comment after an empty value for the value.
  if (text[cursor.at] === '#' && raw === '') {
    cursor.fail('"#" may be part of the value or begin a comment; quote the value, and put a space before a comment');
  }
  return raw.trimEnd();
}

/** python-dotenv expands references also between single quotes. */
export function pythonValue(raw: string, cursor: EnvCursor): string {
  const escapes = raw.startsWith('"') ? /\\([\\'"abfnrtv])/gu : raw.startsWith("'") ? /\\([\\'])/gu : undefined;
  const text = escapes
    ? raw.slice(1, -1).replaceAll(escapes, (_all, letter: string) => PYTHON_ESCAPES[letter] ?? letter)
    : raw;
  // Ending at the last brace keeps the search linear.
  const end = text.lastIndexOf('}') + 1;
  const expand = (all: string, body: string): string => {
    const [, name, byDefault] = /^([^:]*)(?::-(.*))?$/su.exec(body) ?? [];
    if (name === undefined && body.includes('${')) cursor.fail('a reference is not closed');
    return name === undefined ? all : cursor.expand(name, (value) => value ?? byDefault);
  };
  return text.slice(0, end).replaceAll(/\$\{([^}]*)\}/gu, expand) + text.slice(end);
}

/** One word of a POSIX shell. What would run a command or depend on the machine is rejected. `equals` is what stands after the name. */
export function shellValue(cursor: EnvCursor, equals: string): string {
  const isAtEnd = (): boolean => cursor.take(/(?=[ \t]*(?:\n|$)|[ \t]+#)/uy) !== undefined;
  if (equals !== '=') {
    const isEmpty = equals.startsWith('=') && (isAtEnd() || cursor.text[cursor.at] === '#');
    return isEmpty ? '' : cursor.fail('a shell allows no space around "="');
  }
  let value = '';
  while (!isAtEnd()) {
    if (cursor.take(/"/uy)) value += doubleQuoted(cursor);
    else if (cursor.take(/'/uy)) value += (cursor.take(/([^']*)'/uy) ?? cursor.fail('the quote is not closed'))[1]!;
    else value += unquoted(cursor);
  }
  return value;
}

function unquoted(cursor: EnvCursor): string {
  const [, escaped, plain] = cursor.take(/\\([^])|([^ \t\n"'\\$`;&|<>()~]+|(?<![=:\n])~)/uy) ?? [];
  if (escaped !== undefined) return escaped === '\n' ? '' : escaped;
  if (plain !== undefined) return plain;
  return reference(cursor, /\$(?![\w{(['"@*#?$!\\-])/uy);
}

function doubleQuoted(cursor: EnvCursor): string {
  let value = '';
  while (!cursor.take(/"/uy)) {
    if (cursor.at === cursor.text.length) cursor.fail('the quote is not closed');
    const [, escaped, plain] = cursor.take(/\\([\n"$\\`])|([^"$\\`]+|\\)/uy) ?? [];
    value += escaped?.replace('\n', '') ?? plain ?? reference(cursor, /\$(?![\w{([@*#?$!\\-])/uy);
  }
  return value;
}

/** `literal` matches a dollar sign that begins no expansion. */
function reference(cursor: EnvCursor, literal: RegExp): string {
  if (cursor.take(literal)) return '$';
  const [, bare, braced, byDefault] =
    cursor.take(/\$(?:([A-Za-z_]\w*)(?!\w|\\\n)|\{([A-Za-z_]\w*)(?::-([\w.,:/@=+-]*))?\})/uy) ??
    cursor.fail('a shell would not read this as text; put it between single quotes');
  return cursor.expand((bare ?? braced)!, (value) => (value === '' ? (byDefault ?? '') : (value ?? byDefault)));
}
