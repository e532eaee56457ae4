/** Each function writes any text as one value of a format. */

export const shellWord = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** Fit for a key and for a value. The result is ASCII, because Java reads these files as ISO 8859-1. */
export const propertiesText = (text: string): string =>
  text.replaceAll(/^[ #!]|[\\=:]|[^ -~]/g, (character) =>
    /[ -~]/.test(character) ? `\\${character}` : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

export function nginxString(text: string): string {
  if (text.includes('$')) throw new Error('nginx cannot escape "$", and would read it as a variable');
  return `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;
}

/** What JSON leaves as it is, and YAML forbids or takes for a line break. */
export const UNPRINTABLE = /[\x7f-\xa0\u2028\u2029\ufeff\ufffe\uffff]/g;

/** A string for JSON, TOML and both versions of YAML. */
export const doubleQuoted = (text: string): string =>
  JSON.stringify(text).replaceAll(
    UNPRINTABLE,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
