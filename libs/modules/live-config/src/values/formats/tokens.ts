/** Reads a file as the sequence of its keys, values and brackets, so that two renderings of one template can be compared. */
import type { Node } from 'yaml';
import { parseEnv } from './env-file.js';
import { parseJson } from './json.js';
import { propertyLines } from './properties.js';
import { asValues } from './scalars.js';
import { isTypedInYaml } from './spellings.js';
import { yamlPackage } from './yaml-package.js';

export interface Token {
  /** The value of a string, and otherwise the characters as they are written. */
  readonly text: string;
  /** Whether every reader of the format takes the token for a string. */
  readonly isString: boolean;
}

/** @throws Error if the text is not valid in the format */
export type TokenReader = (text: string) => Token[] | Promise<Token[]>;

const string = (text: string): Token => ({ text, isString: true });
const other = (text: string): Token => ({ text, isString: false });

function tokensOfValue(value: unknown): Token[] {
  if (typeof value === 'string') return [string(value)];
  if (typeof value !== 'object' || value === null || value instanceof Date) return [other(String(value))];
  const inner = Array.isArray(value)
    ? value.flatMap(tokensOfValue)
    : Object.entries(value).flatMap(([key, item]) => [string(key), ...tokensOfValue(item)]);
  return [other('['), ...inner, other(']')];
}

const json: TokenReader = (text) => {
  const tokens: Token[] = [];
  parseJson(text, 'file', asValues, {
    onText: (value, pointer) => void tokens.push(other(depthOf(pointer)), string(value)),
    onLiteral: (source, pointer) => void tokens.push(other(depthOf(pointer)), other(source)),
    onKey: (key) => void tokens.push(string(key)),
    onExtension: () => undefined,
  });
  return tokens;
};

const depthOf = (pointer: string): string => String(pointer.split('/').length);

const yaml: TokenReader = (text) => {
  const { isAlias, isCollection, isScalar, parseAllDocuments, visit } = yamlPackage();
  const tokens: Token[] = [];
  for (const document of parseAllDocuments(text, { schema: 'failsafe', uniqueKeys: false, prettyErrors: false })) {
    if (document.errors[0] !== undefined) throw document.errors[0];
    visit(document, {
      Node(_key, node: Node, path) {
        tokens.push(other(`${path.length} ${node.tag ?? ''}`), other(node.anchor ?? ''));
        if (!isScalar(node)) return void tokens.push(other(isAlias(node) ? node.source : '['));
        const value = typeof node.value === 'string' ? node.value : (node.source ?? '');
        const isInFlow = path.some((above) => isCollection(above) && above.flow === true);
        // Without quotes, PyYAML ends a scalar at a tab, and within brackets also at a question mark.
        const isCut = value.includes('\t') || (isInFlow && /\?|^:/u.test(value));
        tokens.push({ text: value, isString: node.type !== 'PLAIN' || !(isTypedInYaml(value) || isCut) });
      },
    });
  }
  return tokens;
};

const dotenv =
  (dialect: string): TokenReader =>
  async (text) =>
    tokensOfValue(await parseEnv(`# corral-dialect: ${dialect}\n${text.replaceAll(/\r\n?/gu, '\n')}`, 'file'));

/** The readers of each format. A `.env` file has several, which disagree. */
export const TOKEN_READERS = {
  json: [json],
  yaml: [yaml],
  toml: [async (text) => tokensOfValue((await import('smol-toml')).parse(text, { integersAsBigInt: 'asNeeded' }))],
  properties: [(text) => [...propertyLines(text, 'file')].flatMap(({ key, value }) => [string(key), string(value)])],
  env: ['node', 'python', 'shell'].map(dotenv),
} satisfies Record<string, readonly TokenReader[]>;
