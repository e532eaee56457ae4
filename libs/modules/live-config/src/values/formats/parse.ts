import type { DocumentFormat } from '../documents.js';
import { InvalidInputError, ParseError } from '../errors.js';
import { settleNames } from '../merge.js';
import { checkKeyCharacters, checkTree, type ConfigTree, type ConfigValue, isTree, someValue } from '../tree.js';
import { parseJson } from './json.js';
import { parseProperties } from './properties.js';
import { asTexts, asValues, type ScalarReading } from './scalars.js';
import { parseYaml } from './yaml.js';

/**
 * Reads a document. `document` is its name in errors. A text is its own value; an empty document is an empty tree. A number that a
 * double cannot hold is the text that was written.
 * @throws ParseError | InvalidInputError | TooLargeError
 */
export function parseContent(format: DocumentFormat, content: string, document: string): ConfigValue {
  return read(format, content, document, asValues);
}

/** The same with every value as text, as properties have it: numbers as written, and the empty text for null. @throws as `parseContent` */
export function parseTexts(format: DocumentFormat, content: string, document: string): ConfigValue {
  return read(format, content, document, asTexts);
}

/**
 * Reads a new document. What old ones may have is rejected: a key that is there twice, also as `a.b` beside `b` within `a`, an unknown
 * tag in YAML, and a single value, such as `port 8080` without its colon.
 * @throws as `parseContent`
 */
export function parseNewContent(format: DocumentFormat, content: string, document: string): ConfigValue {
  const value = read(format, content, document, asValues, true);
  if (format === 'properties') checkKeyCharacters(value, document);
  if (format === 'text' || (typeof value === 'object' && value !== null)) return value;
  throw ParseError.at(document, content, 0, 'is a single value; write names with values, such as port: 8080');
}

function read(
  format: DocumentFormat,
  content: string,
  document: string,
  readScalar: ScalarReading,
  isNew = false,
): ConfigValue {
  switch (format) {
    case 'json':
      return settle(parseJson(content, document, readScalar, isNew ? { onDuplicateKey } : {}));
    case 'yaml':
      return settle(parseYaml(content, document, readScalar, isNew));
    case 'properties':
      return checkTree(parseProperties(content, document), document);
    case 'text':
      return content;
  }

  function settle(parsed: unknown): ConfigValue {
    const value = checkTree(parsed, document);
    // The search builds the full names, so their length is checked first.
    if (isNew) checkKeyCharacters(value, document);
    if (!someValue(value, (_item, key) => key.includes('.'))) return value;
    const twice = isNew ? findTwofoldName(value) : undefined;
    if (twice !== undefined)
      throw new InvalidInputError(
        document,
        `has two values for ${twice}, because a dot in a key nests; rename one of them`,
      );
    return settleNames(value);
  }

  function onDuplicateKey(key: string, start: number): never {
    throw ParseError.at(document, content, start, `the key ${JSON.stringify(key)} is there twice`);
  }
}

/** Only a tree with a dotted key can give one name two values. */
function findTwofoldName(value: ConfigValue, above = '', seen?: Set<string>): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const names = isTree(value)
    ? (seen ?? (Object.keys(value).some((key) => key.includes('.')) ? new Set<string>() : undefined))
    : undefined;
  for (const [key, item] of Object.entries<ConfigValue>(value as ConfigTree)) {
    if (!isTree(item) && names?.has(above + key) === true) return above + key;
    if (!isTree(item)) names?.add(above + key);
    const twice = typeof item === 'object' ? findTwofoldName(item, `${above}${key}.`, names) : undefined;
    if (twice !== undefined) return twice;
  }
  return undefined;
}
