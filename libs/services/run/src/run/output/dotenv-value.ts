/** Writes one value of a `.env` file. Its readers disagree about escapes, so each dialect is a list of the spellings that it keeps. */

/** `node` is the dotenv package and `node --env-file`, and `python` is python-dotenv. */
export const DOTENV_DIALECTS = ['shell', 'node', 'python'] as const;
export type DotenvDialect = (typeof DOTENV_DIALECTS)[number];

/** `undefined` if the spelling would change this text. */
type Spelling = (text: string) => string | undefined;

const unless =
  (pattern: RegExp, quote: string): Spelling =>
  (text) =>
    pattern.test(text) ? undefined : quote + text + quote;

/** Quotes are used only where necessary, because `docker --env-file` keeps them. */
const bare = unless(/[^\w@%+=:,./-]/, '');
/** The libraries take a backslash before the closing quote for an escape, and need no quotes for a Windows path. */
const barePath = unless(/^[\s"'`]|[#\p{Cc}]|[^\S ]| $|\$\{/u, '');

const SPELLINGS: Readonly<Record<DotenvDialect | 'all', readonly Spelling[]>> = {
  all: [bare, unless(/['\r]|\\\\|\\$|\$\{/, "'"), unless(/["$\\`\r]/, '"')],
  shell: [bare, unless(/'/, "'"), (text) => `"${text.replaceAll(/["$\\`]/g, '\\$&')}"`],
  node: [bare, unless(/['\r]|\\$/, "'"), unless(/[`\r]|\\$/, '`'), unless(/["\r]|\\[nr]|\\$/, '"'), barePath],
  python: [
    bare,
    (text) => (/\\$|\$\{/.test(text) ? undefined : `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\r', '\\r')}"`),
    barePath,
  ],
};

export function spellDotenv(text: string, dialect: DotenvDialect | 'all'): string | undefined {
  return SPELLINGS[dialect].reduce<string | undefined>((found, spelling) => found ?? spelling(text), undefined);
}

/** Without a dialect, every reader gets the same text. `usage` says how to name a dialect. @throws Error without the value */
export function dotenvValue(
  text: string,
  dialect: DotenvDialect | undefined,
  usage: (dialect: DotenvDialect) => string,
): string {
  const written = spellDotenv(text, dialect ?? 'all');
  if (written !== undefined) return written;
  const others = DOTENV_DIALECTS.filter((each) => spellDotenv(text, each) !== undefined).map(usage);
  const who = dialect === undefined ? 'some readers of .env files' : `the dialect ${dialect}`;
  throw new Error(`${who} would change this value; name its reader with ${others.join(' or ')}, or use JSON`);
}
