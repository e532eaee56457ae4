/** Changes one value in the text of a document. The comments, order and layout of all other values stay as they are. */
import { isDeepStrictEqual } from 'node:util';
import type { DocumentFormat } from '../documents.js';
import { isEncrypted } from '../encryption/encrypted-value.js';
import { LiveConfigError } from '../errors.js';
import { parseContent } from '../formats/parse.js';
import { escapePropertyKey, escapePropertyValue, propertyLines } from '../formats/properties-lines.js';
import { valueAt } from '../values/look-up.js';
import type { ConfigTree, ConfigValue } from '../values/tree.js';
import { type Step, yamlEdits } from './yaml-edits.js';
import { parseEdited } from './parse-edited.js';

export type SettableFormat = Exclude<DocumentFormat, 'text'>;

/** What a value that looks like a number is meant to be. */
export type NumberType = 'number' | 'string';

const EDIT = 'use "corral config edit"';

/**
 * Sets a value, such as `server.port` to 8080, and returns the new text. A value that is not valid JSON is taken as a string. Several edits
 * may be plausible, so each is parsed, and the first that changes exactly this value is taken. `type` decides whether a numeral becomes a
 * number or a string. @throws RangeError if no edit changes exactly this value
 */
export function setValue(
  content: string,
  name: string,
  given: string,
  format: SettableFormat = 'yaml',
  type?: NumberType,
): string {
  const before = parseEdited(format, content);
  if (!isBranch(before) || Array.isArray(before)) throw new RangeError('the document is no map of names and values');
  const steps = stepsOf(name, before);
  const old = valueAt(before, name);
  if (isBranch(old) && Object.keys(old).length > 0)
    throw new RangeError(`${name} has several values; name one of them, or edit the document`);
  const json = jsonOf(given, format, typeof old === 'string' && isEncrypted(old), type);
  const value = (parseContent('json', `[${json}]`, name) as readonly ConfigValue[])[0]!;
  const expected = leavesWith(before, steps, value);
  const edits =
    format === 'properties' ? propertyEdits(content, steps, value as string) : yamlEdits(content, steps, json);
  const edit = edits.find((text) => isDeepStrictEqual(leavesIn(format, text), expected));
  if (edit !== undefined) return edit;
  throw new RangeError(
    `${name} cannot be set without changing other values or leaving a gap in a list (a YAML alias may share it); ${EDIT}`,
  );
}

const isBranch = (value: ConfigValue | undefined): value is ConfigValue & object =>
  typeof value === 'object' && value !== null;

/** Splits a name such as `hosts[1].port` into its steps. `hosts.1.port` means the same if the document has such a list. */
function stepsOf(name: string, document: ConfigValue): Step[] {
  const steps: Step[] = [];
  for (const part of name.split(/\.|(?=\[\d+\])/u)) {
    const isInList = /^\d+$/u.test(part) && Array.isArray(valueAt(document, steps.join('.')));
    steps.push(isInList || /^\[\d+\]$/u.test(part) ? Number(part.replace(/[[\]]/gu, '')) : part);
  }
  return steps;
}

export const isNumeral = (text: string): boolean => /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[-+]?\d+)?$/iu.test(text.trim());

/** Returns whether a program would get this number in another spelling, as with the version 1.10 or the commit 12e3. */
export const isRespelled = (given: string): boolean =>
  isNumeral(given) && /\.\d*0$|e|^-0$/iu.test(given.trim()) && String(Number(given)) !== given.trim();

/** The value as JSON. Properties and secrets are always strings. */
export function jsonOf(given: string, format: SettableFormat, isSecret: boolean, type: NumberType | undefined): string {
  let parsed: unknown = given;
  try {
    parsed = JSON.parse(given);
  } catch {
    // A value that is not valid JSON stays a string.
  }
  const isText =
    typeof parsed === 'string' ||
    (typeof parsed === 'number' && (type ?? (isRespelled(given) && 'string')) === 'string');
  if (!isText && format !== 'properties' && !isSecret) return given.trim();
  return JSON.stringify(typeof parsed === 'string' ? parsed : given);
}

function propertyEdits(content: string, steps: readonly Step[], value: string): string[] {
  const key = steps.map((step, i) => (typeof step === 'number' ? `[${step}]` : i === 0 ? step : `.${step}`)).join('');
  const text = escapePropertyValue(value);
  const line = [...propertyLines(content, 'the document')].findLast((each) => each.key === key);
  if (line !== undefined) {
    // The line may lack a separator, or have only a blank before a new value that begins with "=". Both forms are therefore tried.
    return ['', '='].map(
      (separator) => content.slice(0, line.valueStart) + separator + text + content.slice(line.valueEnd),
    );
  }
  const lineEnd = content.includes('\r\n') ? '\r\n' : '\n';
  const lead = content === '' || content.endsWith('\n') ? '' : lineEnd;
  return [`${content}${lead}${escapePropertyKey(key)}=${text}${lineEnd}`];
}

/** Values by their steps. A key with dots counts as several steps, so how a name is written makes no difference. */
type Leaves = Map<string, ConfigValue>;

function leavesOf(value: ConfigValue, steps: readonly Step[] = [], leaves: Leaves = new Map()): Leaves {
  const entries = isBranch(value) ? Object.entries<ConfigValue>(value as ConfigTree) : [];
  if (entries.length === 0) leaves.set(JSON.stringify(steps), value);
  for (const [key, item] of entries)
    leavesOf(item, [...steps, ...(Array.isArray(value) ? [Number(key)] : key.split('.'))], leaves);
  return leaves;
}

function leavesWith(document: ConfigValue, steps: readonly Step[], value: ConfigValue): Leaves {
  const leaves = leavesOf(document);
  // An empty map, an empty list or null above the name stops being a leaf, because the new value goes into it.
  steps.forEach((_step, i) => {
    const above = JSON.stringify(steps.slice(0, i));
    if (typeof leaves.get(above) === 'object') leaves.delete(above);
  });
  leaves.delete(JSON.stringify(steps));
  return leavesOf(value, steps, leaves);
}

function leavesIn(format: SettableFormat, text: string): Leaves | undefined {
  try {
    return leavesOf(parseEdited(format, text));
  } catch (error) {
    if (error instanceof LiveConfigError) return undefined;
    throw error;
  }
}
