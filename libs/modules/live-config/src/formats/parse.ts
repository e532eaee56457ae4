import { ParseError } from '../errors.js';
import type { DocumentFormat } from '../documents.js';
import { settleNames } from '../values/merge.js';
import { type ConfigValue, checkKeyCharacters, checkTree } from '../values/tree.js';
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
 * Reads a new document. What old ones may have is rejected: a key that is there twice in JSON, an unknown tag in YAML, and a single value, such as
 * `port 8080` without its colon.
 * @throws as `parseContent`
 */
export function parseNewContent(format: DocumentFormat, content: string, document: string): ConfigValue {
  const value = read(format, content, document, asValues, true);
  checkKeyCharacters(value, document);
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
      return settleNames(
        checkTree(parseJson(content, document, readScalar, isNew ? { onDuplicateKey } : {}), document),
      );
    case 'yaml':
      return settleNames(checkTree(parseYaml(content, document, readScalar, isNew), document));
    case 'properties':
      return checkTree(parseProperties(content, document), document);
    case 'text':
      return content;
  }

  function onDuplicateKey(key: string, start: number): never {
    throw ParseError.at(document, content, start, `the key ${JSON.stringify(key)} is there twice`);
  }
}
