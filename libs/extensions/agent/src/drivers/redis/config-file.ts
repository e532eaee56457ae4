import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';

/** A line of `redis.conf`: its lower-case name, and its arguments. */
export type Directive = readonly [name: string, ...values: string[]];

const INCLUDE_DEPTH_MAX = 8;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

const unescape = (text: string): string =>
  text.replace(/\\(?:x([\da-f]{2})|(.))/gi, (_all, hex: string | undefined, other: string) =>
    hex === undefined ? (ESCAPES[other] ?? other) : String.fromCharCode(Number.parseInt(hex, 16)),
  );

export function parseDirectives(text: string): Directive[] {
  return text.split('\n').flatMap((line): Directive[] => {
    const words = [...line.matchAll(/"((?:\\.|[^"\\])*)"|'((?:\\'|[^'])*)'|\S+/g)].map(([plain, double, single]) =>
      double === undefined ? (single?.replaceAll("\\'", "'") ?? plain) : unescape(double),
    );
    const [name = '#', ...values] = words;
    return name.startsWith('#') ? [] : [[name.toLowerCase(), ...values]];
  });
}

/** What a server would read at its start, if it starts in the file's directory as the agent's does. */
export class ConfigFile {
  readonly directives: Directive[] = [];
  /** The file and those that it includes. */
  readonly paths: string[] = [];
  /** Where the server keeps its data. Other relative paths start here. */
  dir: string;

  /** @throws if a file cannot be read */
  constructor(path: string) {
    this.dir = dirname(path);
    this.#read(path, 0);
  }

  #read(path: string, depth: number): void {
    if (depth > INCLUDE_DEPTH_MAX) throw new Error(`${path} includes itself`);
    this.paths.push(path);
    for (const directive of parseDirectives(readFileSync(path, 'utf8'))) {
      const [name, value = ''] = directive;
      if (name === 'dir') this.dir = resolve(this.dir, value);
      if (name !== 'include') this.directives.push(directive);
      else for (const each of matching(resolve(this.dir, value))) this.#read(each, depth + 1);
    }
  }

  /** The arguments of the last line with one of these names. */
  get(...names: string[]): string | undefined {
    const last = this.directives.filter(([name]) => names.includes(name)).at(-1);
    return last?.slice(1).join(' ');
  }
}

/** Expands the wildcards in a file's name. */
function matching(path: string): string[] {
  if (!/[*?[]/.test(path)) return [path];
  const source = basename(path)
    .replace(/[.+^$(){}|\\]/g, '\\$&')
    .replaceAll('*', '.*')
    .replaceAll('?', '.');
  try {
    const names = readdirSync(dirname(path)).filter((name) => new RegExp(`^${source}$`).test(name));
    return names.sort().map((name) => resolve(dirname(path), name));
  } catch {
    // Redis skips a pattern without a match.
    return [];
  }
}
