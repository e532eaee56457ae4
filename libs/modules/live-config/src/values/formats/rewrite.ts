import type { DocumentFormat } from '../documents.js';
import { MASK } from '../encryption/encrypted-value.js';
import { pointerStep } from '../tree.js';
import { parseJson } from './json.js';
import { parseContent } from './parse.js';
import { escapePropertyValue, propertyLines } from './properties.js';
import { asValues } from './scalars.js';
import { yamlPackage } from './yaml-package.js';
import { readYaml } from './yaml.js';

/** Changes one text value; told where it is. What it returns unchanged stays untouched in the document. */
export type StringChange = (text: string, pointer: string) => string;

/** A value as a document has it, with the range of its characters. */
export interface WrittenScalar {
  readonly pointer: string;
  /** `other` is a boolean or null. */
  readonly kind: 'string' | 'number' | 'other';
  /** The value of a string, and otherwise the characters as they are written. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** A value of a document, and the characters that take its place. */
export interface Replacement {
  readonly scalar: WrittenScalar;
  readonly literal: string;
}

/**
 * Changes text values within a document and keeps every other character of it. In a properties file a value's pointer is made of its
 * whole key: `/database.password`.
 * @throws as `parseContent`
 */
export function rewriteStrings(
  format: DocumentFormat,
  content: string,
  document: string,
  change: StringChange,
): string {
  const replacements = scalarsOf(format, content, document).flatMap((scalar) => {
    const changed = scalar.kind === 'string' ? change(scalar.text, scalar.pointer) : scalar.text;
    return changed === scalar.text ? [] : { scalar, literal: literalOf(format, changed) };
  });
  return replaceScalars(content, replacements);
}

/** Returns the values of a document in the order of its text. A text document is one value. @throws as `parseContent` */
export function scalarsOf(format: DocumentFormat, content: string, document: string): WrittenScalar[] {
  if (format === 'text') return [{ pointer: '', kind: 'string', text: content, start: 0, end: content.length }];
  parseContent(format, content, document);
  return SCALARS[format](content, document);
}

/** Returns a string as a document of this format has to write it. */
export function literalOf(format: DocumentFormat, text: string): string {
  if (format === 'text') return text;
  return format === 'properties' ? escapePropertyValue(text) : JSON.stringify(text);
}

/** Keeps every other character of the content. The replacements must be in the order of the text. */
export function replaceScalars(content: string, replacements: readonly Replacement[]): string {
  let rewritten = '';
  let copiedTo = 0;
  for (const { literal, scalar } of replacements) {
    rewritten += content.slice(copiedTo, scalar.start) + literal;
    copiedTo = scalar.end;
  }
  return rewritten + content.slice(copiedTo);
}

const SCALARS = { json: inJson, yaml: inYaml, properties: inProperties } as const;

function inJson(content: string, document: string): WrittenScalar[] {
  const scalars: WrittenScalar[] = [];
  parseJson(content, document, asValues, {
    onText: (text, pointer, start, end) => void scalars.push({ pointer, kind: 'string', text, start, end }),
    onLiteral: (text, pointer, start, end) =>
      void scalars.push({ pointer, kind: /\d/u.test(text) ? 'number' : 'other', text, start, end }),
  });
  return scalars;
}

function inYaml(content: string, document: string): WrittenScalar[] {
  const scalars: WrittenScalar[] = [];
  const { visit } = yamlPackage();
  visit(readYaml(content, document), {
    Scalar(key, { value, range }, path) {
      if (key === 'key' || range == null) return;
      const [start] = range;
      // The range of a block includes the end of its last line, which must stay.
      const end = range[1] > start && content[range[1] - 1] === '\n' ? range[1] - 1 : range[1];
      const pointer = yamlPointer(key, path as readonly YamlStep[]);
      if (typeof value === 'string') return void scalars.push({ pointer, kind: 'string', text: value, start, end });
      const kind = typeof value === 'number' ? 'number' : 'other';
      scalars.push({ pointer, kind, text: content.slice(start, end), start, end });
    },
    // Without quotes, YAML takes the mask for a map.
    Map(key, { range }, path) {
      if (range == null || range[1] - range[0] !== MASK.length || !content.startsWith(MASK, range[0])) return undefined;
      const pointer = yamlPointer(key, path as readonly YamlStep[]);
      scalars.push({ pointer, kind: 'other', text: MASK, start: range[0], end: range[1] });
      return visit.SKIP;
    },
  });
  return scalars;
}

type YamlStep = { readonly key?: { readonly value?: unknown }; readonly items?: readonly unknown[] };

/** The pointer of a scalar from the nodes above it: pairs give keys, sequences indices. */
function yamlPointer(key: unknown, ancestors: readonly YamlStep[]): string {
  let pointer = '';
  ancestors.forEach((node, i) => {
    if (node.key !== undefined) pointer += pointerStep(String(node.key.value));
    else if (node.items !== undefined) {
      const next = ancestors[i + 1];
      const index = next === undefined ? key : node.items.indexOf(next);
      if (next?.key === undefined) pointer += pointerStep(Number(index));
    }
  });
  return pointer;
}

function inProperties(content: string, document: string): WrittenScalar[] {
  return [...propertyLines(content, document)].map(({ key, value, valueStart, valueEnd }) => ({
    pointer: pointerStep(key),
    kind: 'string',
    text: value,
    start: valueStart,
    end: valueEnd,
  }));
}
