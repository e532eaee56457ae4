import { isDeepStrictEqual } from 'node:util';
import { LiveConfigError } from '../errors.js';
import { parseTexts } from '../formats/parse.js';
import { escapePropertyKey, escapePropertyValue, propertyLines } from '../formats/properties-lines.js';
import { yamlPackage } from '../formats/yaml-package.js';
import { readYaml } from '../formats/yaml.js';
import { propertiesOf, propertyName } from '../spring/properties-view.js';
import type { SettableFormat } from './set-value.js';

/**
 * Removes values, such as `server.port`, from the text of a document, and keeps its comments.
 * @throws RangeError if another value would change too, as when an item leaves the middle of a list
 */
export function removeValues(content: string, names: ReadonlySet<string>, format: SettableFormat): string {
  const edited =
    format === 'properties'
      ? editProperties(content, new Map([...names].map((name) => [name, undefined])))
      : withoutYamlValues(content, names);
  const expected = new Map([...textsByName(format, content)].filter(([name]) => !names.has(name)));
  try {
    if (isDeepStrictEqual(textsByName(format, edited), expected)) return edited;
  } catch (error) {
    if (!(error instanceof LiveConfigError)) throw error;
  }
  throw new RangeError('it cannot be removed without changing other values; use "corral config edit"');
}

/** Returns each value of a document as it is written, by the name that Spring gives it. @throws ParseError */
export function textsByName(format: SettableFormat, content: string): Map<string, string> {
  return new Map(propertiesOf(parseTexts(format, content, 'the document')));
}

/** Sets lines of a properties document, and removes those whose value is `undefined`. All other characters stay. */
export function editProperties(content: string, values: ReadonlyMap<string, string | undefined>): string {
  const lineOf = (name: string, value: string | undefined): string =>
    value === undefined ? '' : `${escapePropertyKey(name)}=${escapePropertyValue(value)}\n`;
  const added = new Map(values);
  let edited = '';
  let copiedTo = 0;
  for (const { key, offset, valueEnd } of propertyLines(content, 'the document')) {
    if (!values.has(key)) continue;
    edited += content.slice(copiedTo, offset) + lineOf(key, values.get(key));
    copiedTo = valueEnd + (content.startsWith('\r\n', valueEnd) ? 2 : 1);
    added.delete(key);
  }
  edited += content.slice(copiedTo);
  const tail = [...added].map(([name, value]) => lineOf(name, value)).join('');
  return tail === '' || edited === '' || edited.endsWith('\n') ? edited + tail : `${edited}\n${tail}`;
}

/** Removes values from a YAML or JSON document. JSON is parsed as YAML, and the output options keep it valid JSON. */
function withoutYamlValues(content: string, names: ReadonlySet<string>): string {
  const { isMap, isSeq } = yamlPackage();
  const isRemoved = (node: unknown, name: string | undefined): boolean => {
    if (!(isMap(node) || isSeq(node)) || node.items.length === 0) return name !== undefined && names.has(name);
    if (isSeq(node)) node.items = node.items.filter((item, index) => !isRemoved(item, `${name}[${index}]`));
    else node.items = node.items.filter(({ key, value }) => !isRemoved(value, propertyName(name, String(key))));
    return node.items.length === 0;
  };
  const document = readYaml(content, 'the document');
  isRemoved(document.contents, undefined);
  try {
    return document.toString({ lineWidth: 0, doubleQuotedAsJSON: true });
  } catch (cause) {
    throw new RangeError('another value refers to it; use "corral config edit"', { cause });
  }
}
