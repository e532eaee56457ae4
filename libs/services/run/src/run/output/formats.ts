import type { ConfigTree, ConfigValue } from '@corral/live-config';
import { messageOf } from '@corral/primitives';
import type { EnvSpec, FileFormat } from '../options.js';
import { DOTENV_DIALECTS, type DotenvDialect, dotenvValue } from './dotenv-value.js';
import { propertiesText } from './escaping.js';
import { leavesOf, propertyName } from './leaves.js';
import { variablesOf } from './variables.js';

/** @throws Error naming a value that the format cannot hold */
export function formatValues(values: ConfigTree, format: FileFormat, env: EnvSpec): string {
  if (format === 'json') return `${JSON.stringify(values, undefined, 2)}\n`;
  if (format === 'yaml') return yamlText(values);
  if (format === 'properties') {
    return Array.from(leavesOf(values), ({ path, value }) => {
      const key = propertiesText(propertyName(path)).replaceAll(/(?<!^\\) /g, '\\ ');
      return `${key}=${propertiesText(String(value))}\n`;
    }).join('');
  }
  const dialect = DOTENV_DIALECTS.find((each) => format === `dotenv-${each}`);
  return Object.entries(variablesOf(values, env))
    .map(([name, text]) => dotenvLine(name, text, dialect))
    .join('');
}

function dotenvLine(name: string, text: string, dialect: DotenvDialect | undefined): string {
  try {
    return `${name}=${dotenvValue(text, dialect, (each) => `--file dotenv-${each}:PATH`)}\n`;
  } catch (cause) {
    throw new Error(`${name}: ${messageOf(cause)}`, { cause });
  }
}

// Writes YAML that parsers of versions 1.1 and 1.2 read alike. A library writes for one version, and leaves `=` or `1e-7` unquoted.

const PLAIN = /^[A-Za-z/][\w./@+-]*(?:(?::| )[\w./@+-]+)*$/;
const RESERVED = /^(?:y|n|yes|no|on|off|true|false|null|e[-+]?\d+)$/i;
/** What JSON leaves as it is, and YAML forbids or takes for a line break. */
const UNPRINTABLE = /[\x7f-\xa0\u2028\u2029\ufeff\ufffe\uffff]/g;
/** YAML allows 1,024 characters before the colon. */
const IMPLICIT_KEY_LENGTH_MAX = 1000;

const yamlText = (value: ConfigValue): string => `${linesOf(value).join('\n')}\n`;

function linesOf(value: ConfigValue): string[] {
  if (!isFilled(value)) return [inline(value)];
  if (Array.isArray(value)) {
    return (value as readonly ConfigValue[]).flatMap((item) =>
      linesOf(item).map((line, i) => (i === 0 ? '- ' : '  ') + line),
    );
  }
  return Object.entries(value as Record<string, ConfigValue>).flatMap(([key, item]) => {
    const name = inline(key);
    const [explicit, head] = name.length > IMPLICIT_KEY_LENGTH_MAX ? [[`? ${name}`], ':'] : [[], `${name}:`];
    if (!isFilled(item)) return [...explicit, `${head} ${inline(item)}`];
    return [...explicit, head, ...linesOf(item).map((line) => `  ${line}`)];
  });
}

const isFilled = (value: ConfigValue): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).length > 0;

function inline(value: ConfigValue): string {
  // Version 1.1 requires a point before an exponent.
  if (typeof value === 'number') return String(value).replace(/^(-?\d+)e/, '$1.0e');
  if (typeof value === 'string' && PLAIN.test(value) && !RESERVED.test(value)) return value;
  return JSON.stringify(value).replaceAll(
    UNPRINTABLE,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
