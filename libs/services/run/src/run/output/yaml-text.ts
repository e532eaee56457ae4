/** Writes YAML that parsers of versions 1.1 and 1.2 read alike. A library writes for one version, and leaves `=` or `1e-7` unquoted. */
import type { ConfigValue } from '@corral/live-config';

const PLAIN = /^[A-Za-z/][\w./@+-]*(?:(?::| )[\w./@+-]+)*$/;
const RESERVED = /^(?:y|n|yes|no|on|off|true|false|null|e[-+]?\d+)$/i;
/** What JSON leaves as it is, and YAML forbids or takes for a line break. */
const UNPRINTABLE = /[\x7f-\xa0\u2028\u2029\ufeff\ufffe\uffff]/g;
/** YAML allows 1,024 characters before the colon. */
const IMPLICIT_KEY_LENGTH_MAX = 1000;

export const yamlText = (value: ConfigValue): string => `${linesOf(value).join('\n')}\n`;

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
