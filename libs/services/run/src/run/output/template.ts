import { messageOf } from '@corral/primitives';
import {
  AssignTag,
  CaptureTag,
  type Context,
  Liquid,
  Output,
  type Template as Part,
  toValue,
  toValueSync,
  type Value,
} from 'liquidjs';
import type { ListedInstance } from './discovery.js';
import { DOTENV_DIALECTS, dotenvValue } from './dotenv-value.js';
import { nginxString, propertiesText, shellWord } from './escaping.js';
import { escaperFor } from './auto-escape.js';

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
const MARKUP = /\{\{.*?\}\}|\{%.*?%\}/g;

/** Renders with these variables. @throws Error with the file, the line and the cause */
export type Template = (variables: object) => string;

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
  const inFile = <T>(run: () => T): T => {
    try {
      return run();
    } catch (cause) {
      throw new Error(`${file}: ${messageOf(cause)}`, { cause });
    }
  };
  const parsed = inFile(() => liquid.parse(text));
  escapeOutputs(parsed, text, target);
  return (variables) => inFile(() => liquid.renderSync(parsed, variables) as string);
}

/** Makes each output escape its value, unless the template does. What a `capture` collects is escaped where it is written. */
function escapeOutputs(parts: Iterable<Part>, text: string, target: string): void {
  for (const part of parts) {
    if (part instanceof CaptureTag) continue;
    if (!(part instanceof Output)) {
      escapeOutputs(toValueSync<Part[]>(part.children?.(false, true) ?? []), text, target);
    } else if (!part.value.filters.some(({ name }) => FINAL_FILTERS.includes(name))) {
      const { begin, end } = part.token;
      const sides = [text.slice(text.lastIndexOf('\n', begin) + 1, begin), text.slice(end).split('\n', 1)[0]!];
      const [before = '', after = ''] = sides.map((side) =>
        side.replaceAll(MARKUP, (all) => (all[1] === '{' ? 'x' : '')),
      );
      // Liquid has appended `textOf` to the template's own filters.
      const last = part.value.filters.at(-2);
      if (last?.name === 'join') {
        // The separator belongs to the template, so only the items are escaped, each as a part of a longer text.
        const escape = escaperFor(target, { before, after: before.trim() === '' ? after : `x${after}` });
        const handler = (items: unknown, separator = ' '): string =>
          [present(items)]
            .flat()
            .map((item) => escape(String(toValue(present(item))), typeof item === 'string'))
            .join(separator);
        Object.assign(last, { handler });
        continue;
      }
      const escape = escaperFor(target, { before, after });
      const render = part.render.bind(part);
      // The value must reach the escape with its type.
      part.value.filters.pop();
      part.render = (context, emitter) =>
        render(context, {
          buffer: '',
          write: (value) => emitter.write(escape(textOf(value), typeof value === 'string')),
        });
    }
  }
}

function instancesIn(value: unknown): readonly ListedInstance[] {
  if (Array.isArray(value)) return value as ListedInstance[];
  throw new Error('the filter requires a list of instances, such as services.NAME');
}

/** A copy of a tree for Liquid to read. */
export function templateValue(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(templateValue);
  return templateMap(Object.entries(value).map(([key, item]) => [key, templateValue(item)]));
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
  const value: unknown = toValue(present(output));
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') return String(value);

  throw new Error('the value is a list or a map; use "join", "json" or "for"');
}
