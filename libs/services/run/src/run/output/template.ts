import { type Spellings, stringifyJson } from '@corral/live-config/internal';
import { messageOf } from '@corral/primitives';
import {
  AssignTag,
  CaptureTag,
  type Context,
  defaultOperators,
  Drop,
  IfTag,
  Liquid,
  Output,
  type Template as Part,
  toValue,
  toValueSync,
  UnlessTag,
  type Value,
} from 'liquidjs';
import type { ListedInstance } from './discovery.js';
import { DOTENV_DIALECTS, dotenvValue } from './dotenv-value.js';
import { nginxString, propertiesText, shellWord } from './escaping.js';
import { fillHoles, type Piece } from './fill-holes.js';
import type { Hole } from './hole.js';
import { type Leaf, propertyName } from './leaves.js';
import { jsonLiteralOf, NO_SPELLINGS, openTypeError, spellingAt, textAt } from './source-facts.js';
import { syntaxOf } from './syntaxes.js';

/** A template controls loops, and a release their length. */
const RENDER_MS_MAX = 10_000;
const ALLOCATIONS_MAX = 100_000_000;
const KEY_STEPS_MAX = 64;
/** They read files, or write output that is not checked. */
const REMOVED_TAGS = ['include', 'render', 'layout', 'block', 'echo'];
const NULL_FILTERS = ['default', 'json'];
const ESCAPES = { shell: shellWord, nginx: nginxString, properties: propertiesText };
/** After these filters, a value is written as it is. */
const FINAL_FILTERS = [...Object.keys(ESCAPES), 'dotenv', 'json', 'escape', 'escape_once', 'xml_escape', 'raw'];
/** These filters name the syntax of a URL, but leave the quotes of the file to its parser, if there is one. */
const URL_FILTERS = ['url_encode', 'cgi_escape'];
/** Liquid renders one text, so a hole travels through it as its number between two of these. A template cannot have this character. */
const HOLE = '\0';

/**
 * Renders with these variables, and returns the function that writes the values into the file's syntax.
 * Both throw an Error with the file, the line and the cause.
 */
export type Template = (variables: object) => (typeOfText: (text: string) => Hole['type']) => Promise<string>;

/** A scalar that keeps its spelling, such as the version `1.0` or YAML's `no`, when it is written. */
class Spelled extends Drop {
  readonly #leaf: Leaf;
  readonly #spelling: string;

  constructor(
    leaf: Leaf,
    spelling: string,
    readonly text: string,
  ) {
    super();
    this.#leaf = leaf;
    this.#spelling = spelling;
  }

  override valueOf(): Leaf['value'] {
    return this.#leaf.value;
  }

  override toString(): string {
    return this.text;
  }

  toJSON(): Leaf['value'] {
    return this.valueOf();
  }

  /** @throws Error if JSON would have to decide the type */
  static jsonLiteralOf(this: void, value: unknown): string | undefined {
    return value instanceof Spelled ? jsonLiteralOf(value.#spelling, value.#leaf) : undefined;
  }

  /** Liquid counts every string as true, whereas YAML 1.1 reads `no` and `off` as false. @throws Error for those */
  static asCondition(this: void, value: unknown): unknown {
    if (value instanceof Spelled && /^(?:no|off)$/i.test(value.text))
      throw openTypeError(propertyName(value.#leaf.path));
    return value;
  }
}

const logicalOperators = Object.fromEntries(
  ['and', 'or', 'not'].map((name) => {
    const operator = defaultOperators[name] as (...operands: unknown[]) => boolean;
    return [name, (...operands: unknown[]) => operator(...operands.map(Spelled.asCondition))];
  }),
);

/** Liquid lets `assign` pass a missing key on, which a filter would turn into an empty string. */
class StrictAssignTag extends AssignTag {
  override *render(context: Context): Generator<unknown, void, unknown> {
    const { key, value } = this as unknown as { readonly key: string; readonly value: Value };
    (context.bottom() as Record<string, unknown>)[key] = yield value.value(context, false);
  }
}

const liquid = new Liquid({
  strictVariables: true,
  strictFilters: true,
  ownPropertyOnly: true,
  // `if` and `default` are how a template says that a key is optional.
  lenientIf: true,
  outputEscape: textOf,
  operators: { ...defaultOperators, ...logicalOperators },
  renderLimit: RENDER_MS_MAX,
  memoryLimit: ALLOCATIONS_MAX,
  // Determining the system's locale loads several megabytes of ICU data.
  locale: 'en-US',
  templates: {},
});
for (const name of REMOVED_TAGS) delete liquid.tags[name];
liquid.registerTag('assign', StrictAssignTag);
for (const [name, filter] of Object.entries(liquid.filters)) {
  if (NULL_FILTERS.includes(name)) continue;
  const handler = typeof filter === 'function' ? filter : filter.handler;
  // Most filters would turn a null into an empty string. None is registered as raw, so every output passes `textOf`.
  liquid.registerFilter(name, function (value: unknown, ...args: unknown[]): unknown {
    return handler.call(this, present(value), ...args);
  });
}
for (const [name, escape] of Object.entries(ESCAPES)) liquid.registerFilter(name, (value) => escape(textOf(value)));
liquid.registerFilter('json', (value: unknown, indent?: number | string) =>
  value === undefined ? value : stringifyJson(value, indent, Spelled.jsonLiteralOf),
);
liquid.registerFilter('dotenv', (value: unknown, name?: unknown) => {
  const dialect = DOTENV_DIALECTS.find((each) => each === name);
  if (dialect !== name) throw new Error(`the dialect must be one of ${DOTENV_DIALECTS.join(', ')}`);
  return dotenvValue(textOf(value), dialect, (each) => `dotenv: '${each}'`);
});
liquid.registerFilter('tagged', (instances: unknown, ...tags: string[]) =>
  instancesIn(instances).filter((instance) => tags.every((tag) => instance.tags?.includes(tag))),
);
// Unlike `where`, it does not fail on an instance without the key.
liquid.registerFilter('with_metadata', (instances: unknown, key: string, value: unknown) =>
  instancesIn(instances).filter((instance) => instance.metadata[key] === textOf(value)),
);

/** `target` is the path of the rendered file, whose name tells its format. @throws Error with the file, the line and the cause */
export function parseTemplate(text: string, file: string, target = ''): Template {
  const fail = (cause: unknown): never => {
    throw new Error(`${file}: ${messageOf(cause)}`, { cause });
  };
  const inFile = <T>(run: () => T): T => {
    try {
      return run();
    } catch (cause) {
      return fail(cause);
    }
  };
  const parsed = inFile(() => liquid.parse(text));
  const syntax = syntaxOf(target);
  checkConditions(parsed);
  let written: Written[] = [];
  const finalFilters = syntax === undefined ? [...FINAL_FILTERS, ...URL_FILTERS] : FINAL_FILTERS;
  const keep = (each: Written): string => HOLE + String(written.push(each) - 1) + HOLE;
  divertOutputs(parsed, { finalFilters, keep, lines: lineNumbersOf(text) });
  return (variables) => {
    const all: Written[] = (written = []);
    const rendered = inFile(() => liquid.renderSync(parsed, variables) as string);
    return (typeOfText) => {
      const pieces = rendered.split(HOLE).map((part, i): Piece => {
        if (i % 2 === 0) return part;
        const { origin, text: value } = all[Number(part)]!;
        return origin === undefined ? value : { origin, text: value, type: typeOfText(value) };
      });
      return fillHoles(pieces, syntax, target).catch(fail);
    };
  };
}

/** Makes each `if` and `unless` reject a word that may mean false. */
function checkConditions(parts: Iterable<Part>): void {
  for (const part of parts) {
    for (const { value: condition } of part instanceof IfTag || part instanceof UnlessTag ? part.branches : []) {
      const evaluate = condition.value.bind(condition);
      condition.value = function* (context, isLenient): Generator<unknown, unknown, unknown> {
        return Spelled.asCondition(yield evaluate(context, isLenient));
      };
    }
    checkConditions(toValueSync<Part[]>(part.children?.(false, true) ?? []));
  }
}

/** What an output tag has written. Without `origin`, the text belongs to the file's own syntax. */
interface Written {
  readonly text: string;
  readonly origin?: string;
}

interface Diversion {
  readonly finalFilters: readonly string[];
  readonly keep: (one: Written) => string;
  /** The number of the line at each offset of the template. */
  readonly lines: Uint32Array;
}

/** Liquid's `getPosition` counts from the start of the text for each tag, which takes seconds in a template with thousands of them. */
function lineNumbersOf(text: string): Uint32Array {
  const lines = new Uint32Array(text.length);
  let offset = 0;
  for (const [index, line] of text.split('\n').entries()) {
    const end = offset + line.length + 1;
    lines.fill(index + 1, offset, end);
    offset = end;
  }
  return lines;
}

/** Makes each output hand its value to `keep`, and write what that returns. What a `capture` collects is a value where it is written. */
function divertOutputs(parts: Iterable<Part>, diversion: Diversion): void {
  const { finalFilters, keep, lines } = diversion;
  for (const part of parts) {
    if (part instanceof CaptureTag) continue;
    if (!(part instanceof Output)) {
      divertOutputs(toValueSync<Part[]>(part.children?.(false, true) ?? []), diversion);
      continue;
    }
    const { filters } = part.value;
    // Liquid has appended `textOf` to the template's own filters, but the value must arrive here with its type.
    filters.pop();
    const isFinal = filters.some(({ name }) => finalFilters.includes(name)) || isWholeDocument(part);
    const origin = `line ${lines[part.token.begin]!}: ${part.token.getText()}`;
    const keepValue = (value: unknown): string =>
      keep(
        typeof toValue(value) === 'string' && !isFinal
          ? { text: textOf(value), origin }
          : { text: withoutExponent(value) },
      );
    const last = filters.at(-1);
    const isJoined = last?.name === 'join' && !isFinal;
    // The separator belongs to the template, so only the items are values.
    const join = (items: unknown, separator = ' '): string =>
      [present(items)]
        .flat()
        .map((item) => keepValue(typeof item === 'object' && !(item instanceof Spelled) ? String(present(item)) : item))
        .join(keep({ text: separator }));
    if (isJoined) Object.assign(last, { handler: join });
    part.render = function* (context, emitter): Generator<unknown, void, unknown> {
      const value: unknown = yield part.value.value(context, false);
      emitter.write(isJoined ? value : keepValue(value));
    };
  }
}

/** A text document that stands alone on its line is a part of the file, such as further directives. */
function isWholeDocument({ token: { begin, content, end, input } }: Output): boolean {
  if (!/^documents(?:\.[\w-]+|\[[^\]]+\])$/.test(content.trim())) return false;
  const rest = input.slice(input.lastIndexOf('\n', begin) + 1, begin) + input.slice(end).split('\n', 1)[0]!;
  return rest.trim() === '';
}

/** YAML 1.1 reads `1e-7` as a string, and many other formats have no exponent at all. */
function withoutExponent(value: unknown): string {
  const text = textOf(value);
  const number: unknown = toValue(value);
  if (typeof number !== 'number' || !text.includes('e')) return text;
  return number.toLocaleString('en-US', { useGrouping: false, maximumSignificantDigits: 17 });
}

function instancesIn(value: unknown): readonly ListedInstance[] {
  if (Array.isArray(value)) return value as ListedInstance[];
  throw new Error('the filter requires a list of instances, such as services.NAME');
}

/** A copy of a tree for Liquid to read. */
export function templateValue(value: unknown, spellings: Spellings = NO_SPELLINGS, path: Leaf['path'] = []): unknown {
  if (typeof value === 'number' || typeof value === 'string') {
    const spelling = spellingAt(spellings, path, value);
    return spelling === undefined ? value : new Spelled({ path, value }, spelling, textAt(spellings, { path, value }));
  }
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item, index) => templateValue(item, spellings, [...path, index]));
  return templateMap(Object.entries(value).map(([key, item]) => [key, templateValue(item, spellings, [...path, key])]));
}

/**
 * Adds properties that loops and `json` do not see. The key `server.port` is also `port` within `server`, as everywhere in
 * Corral. `size` is only ever a key: Liquid would replace a missing one with the number of keys.
 */
function templateMap(entries: readonly (readonly [string, unknown])[]): object {
  const map = Object.fromEntries(entries);
  const nested = new Map<string, [string, unknown][]>();
  for (const [key, item] of entries) {
    const [head = '', ...rest] = key.split('.');
    if (rest.length === 0 || rest.length > KEY_STEPS_MAX || Object.hasOwn(map, head)) continue;
    if (!nested.has(head)) nested.set(head, []);
    nested.get(head)!.push([rest.join('.'), item]);
  }
  for (const [head, below] of nested) Object.defineProperty(map, head, { value: templateMap(below) });
  Object.defineProperty(map, Symbol.toPrimitive, { value: refuseText });
  return Object.hasOwn(map, 'size') ? map : Object.defineProperty(map, 'size', { value: undefined });
}

/** A filter such as `join` would write a map as `[object Object]`. A comparison, as in `sort`, asks for a number and stays allowed. */
function refuseText(hint: string): number {
  if (hint === 'number') return NaN;
  throw new Error('a map has no text; choose one of its keys, as in `map: "endpoint"` for a list, or use "json"');
}

function present(value: unknown): unknown {
  if (toValue(value) == null) throw new Error('the value is missing or null; use "default" or "if"');
  return value;
}

function textOf(output: unknown): string {
  if (output instanceof Spelled) return output.text;
  const value: unknown = toValue(present(output));
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') return String(value);
  throw new Error('the value is a list or a map; use "join", "json" or "for"');
}
