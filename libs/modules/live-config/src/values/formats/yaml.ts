import type { Document, Parser } from 'yaml';
import { ParseError, TooLargeError } from '../errors.js';
import { limits } from '../limits.js';
import type { ConfigValue } from '../tree.js';
import type { ScalarReading } from './scalars.js';
import { yamlPackage } from './yaml-package.js';
import { MERGE_KEY, YamlValues } from './yaml-values.js';

/** The parser's stack has two entries that are not levels of the tree: the document itself, and the scalar at the bottom. */
const STACK_BESIDE_TREE = 2;
/** The lexer puts this control character before every scalar without quotes. */
const SCALAR_START = new RegExp(`^[${String.fromCharCode(0x1f)}"']`, 'u');

/** A YAML document with the place of every value. */
export type YamlDocument = Document.Parsed;

/**
 * Reads one YAML 1.2 document, with the merge keys (`<<`) of YAML 1.1. Keys must be unique, and dates stay strings. A new document must not
 * have custom tags such as `!vault` and `!Ref`, because their values would differ from those that the application's own loader gives.
 * @throws ParseError with line and column | TooLargeError
 */
export function parseYaml(text: string, document: string, readScalar: ScalarReading, isNew = false): ConfigValue {
  const fail = (offset: number, reason: string): never => {
    throw ParseError.at(document, text, offset, reason);
  };
  const parsed = readYaml(text, document);
  const { contents, warnings } = parsed;
  if (isNew && text.includes('!')) checkListTags(parsed, fail);
  const unknownTag = isNew ? warnings.find(({ code }) => code === 'TAG_RESOLVE_FAILED') : undefined;
  if (unknownTag !== undefined) fail(unknownTag.pos[0], unknownTag.message);
  return new YamlValues(document, readScalar, fail).of(contents) ?? {};
}

/** Rejects lists with the tags `!!omap` and `!!pairs`, because older subscribers lose their values and still acknowledge the release. */
function checkListTags(parsed: YamlDocument, fail: (offset: number, reason: string) => never): void {
  yamlPackage().visit(parsed, {
    Seq(_key, { tag = '', range }) {
      const [, name] = /^tag:yaml\.org,2002:(omap|pairs)$/u.exec(tag) ?? [];
      if (name !== undefined)
        fail(range?.[0] ?? 0, `the tag !!${name} is not supported; remove it to get a list of maps`);
    },
  });
}

/** The nodes of a YAML document. @throws ParseError | TooLargeError */
export function readYaml(given: string, document: string): YamlDocument {
  // The library does not treat a lone carriage return as a line break. Replacing it keeps all offsets.
  const text = given.replace(/\r(?!\n)/gu, '\n');
  const fail = (offset: number, reason: string): never => {
    const line = text.slice(text.lastIndexOf('\n', offset - 1) + 1).split('\n', 1)[0]!;
    const hint = line.includes('\u00a0') ? '; the line has a no-break space, as text from a web page does' : '';
    throw ParseError.at(document, text, offset, `${reason}${hint}`);
  };
  // The library's own check for duplicate keys takes quadratic time, so `checkKeys` does that below.
  const composer = new (yamlPackage().Composer)({ version: '1.2', stringKeys: true, uniqueKeys: false });
  const all = [...composer.compose(tokensOf(text, document), true, text.length)] as YamlDocument[];
  for (const { errors } of all) if (errors[0] !== undefined) fail(errors[0].pos[0], errors[0].message);
  // A separator at the beginning or the end makes a document without content.
  const [parsed = all[0]!, other] = all.filter((each) => !isEmpty(each));
  if (other !== undefined)
    fail(
      other.range[0],
      'another document begins here; publish each by itself, or a Spring file with corral config publish or corral config import spring',
    );
  checkKeys(parsed, fail);
  endLastBlock(parsed, text);
  return parsed;
}

/** Removes the line break that the library adds to a final block scalar even if the text ends without one. */
function endLastBlock(parsed: YamlDocument, text: string): void {
  if (text.slice(text.lastIndexOf('\n') + 1).trim() === '') return;
  yamlPackage().visit(parsed, {
    Scalar(_key, node) {
      const isLast = node.type?.startsWith('BLOCK') === true && node.range?.[1] === text.length;
      if (isLast && typeof node.value === 'string') node.value = node.value.replace(/\n$/u, '');
    },
  });
}

function isEmpty({ contents }: YamlDocument): boolean {
  return contents === null || (yamlPackage().isScalar(contents) && contents.value === null);
}

/** Yields the tokens of a text. The later steps are recursive, so a text that nests deeper than the limit is refused here. */
function* tokensOf(text: string, document: string): ReturnType<Parser['parse']> {
  const { Lexer, Parser } = yamlPackage();
  const parser = new Parser();
  let scalarCount = 0;
  for (const lexeme of new Lexer().lex(text)) {
    // A value has at most one key, so a document with this many scalars must exceed the limit. Stopping here saves the work of parsing it.
    if (SCALAR_START.test(lexeme) && (scalarCount += 1) > 3 * limits.treeValuesMax) {
      throw new TooLargeError(`number of values in ${document}`, scalarCount >> 1, limits.treeValuesMax);
    }
    yield* parser.next(lexeme);
    const depth = parser.stack.length - STACK_BESIDE_TREE;
    if (depth > limits.treeDepthMax) throw new TooLargeError(`depth of ${document}`, depth, limits.treeDepthMax);
  }
  yield* parser.end();
}

function checkKeys(parsed: YamlDocument, fail: (offset: number, reason: string) => never): void {
  yamlPackage().visit(parsed, {
    Map(_key, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!yamlPackage().isScalar(key)) continue;
        if (seen.has(key.value) && key.value !== MERGE_KEY) {
          fail(key.range?.[0] ?? 0, `the key ${JSON.stringify(key.value)} is there twice`);
        }
        seen.add(key.value);
      }
    },
  });
}
