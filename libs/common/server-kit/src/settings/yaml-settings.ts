import { type ConfigurationProblem, nearest, type SettingRule } from '@corral/primitives';
import type * as Yaml from 'yaml';
import { invalidSettings } from './decorators.js';

/** What a server does with the keys of its file. A path has dots between its levels. */
export interface SettingsVisitor<Setting extends SettingRule> {
  /** The paths of all settings. */
  readonly paths: readonly string[];
  readonly settingAt: (path: string) => Setting | undefined;
  /** Reads or skips a key that is no setting, and says whether it did. */
  readonly takes: (path: string, pair: Yaml.Pair) => boolean;
  readonly onValue: (setting: Setting, value: unknown, path: string, line: number | undefined) => void;
  /** The key does not exist, or is a group and has a value. */
  readonly onProblem: (isGroup: boolean, path: string, line: number | undefined) => void;
}

/** A corral.yaml with the line of each key. The caller passes the YAML package, so that a server without such a file never loads it. */
export class YamlSettings {
  readonly document: Yaml.Document;
  readonly syntaxErrors: readonly { readonly line: number; readonly sentence: string }[];
  readonly #yaml: typeof Yaml;
  readonly #lines: Yaml.LineCounter;

  constructor(yaml: typeof Yaml, text: string) {
    this.#yaml = yaml;
    this.#lines = new yaml.LineCounter();
    this.document = yaml.parseDocument(text, { lineCounter: this.#lines, prettyErrors: false });
    this.syntaxErrors = this.document.errors.map(({ message, pos }) => ({
      line: this.#lines.linePos(pos[0]).line,
      sentence: `is not YAML: ${message}`,
    }));
  }

  /** Returns the values of the settings, which are keyed by their paths, and a problem for every other key that `takes` declines. */
  read(
    settings: ReadonlyMap<string, SettingRule & { readonly property: string }>,
    takes: (path: string, pair: Yaml.Pair) => boolean,
    suggestedPaths: readonly string[] = [...settings.keys()],
  ): { values: WrittenValue[]; problems: ConfigurationProblem[] } {
    const { contents } = this.document;
    const values: WrittenValue[] = [];
    const problems: ConfigurationProblem[] = this.syntaxErrors.map((error) => ({ key: '', ...error }));
    if (problems.length > 0 || this.isEmpty(contents)) return { values, problems };
    if (!this.#yaml.isMap(contents))
      return {
        values,
        problems: [{ key: '', sentence: 'holds no settings; allowed: a corral.yaml, with "key: value" lines' }],
      };
    this.visit(contents, {
      paths: [...settings.keys()],
      settingAt: (path) => settings.get(path),
      takes,
      onValue: ({ property }, value, key, line) => values.push({ property, value, key, line }),
      onProblem: (isGroup, key, line) =>
        problems.push({ key, line, sentence: explainKey(key, isGroup, suggestedPaths) }),
    });
    return { values, problems };
  }

  visit<Setting extends SettingRule>(map: Yaml.YAMLMap, visitor: SettingsVisitor<Setting>, prefix = ''): void {
    for (const pair of map.items) {
      const path = prefix + this.keyOf(pair);
      if (visitor.takes(path, pair)) continue;
      const setting = visitor.settingAt(path);
      const isGroup = visitor.paths.some((each) => each.startsWith(`${path}.`));
      if (setting !== undefined) {
        const value = this.valueOf(pair);
        // A key without a value leaves the default in force.
        if (value === null) continue;
        visitor.onValue(setting, typeof value === 'string' ? setting.fromText(value) : value, path, this.lineOf(pair));
      } else if (isGroup && this.#yaml.isMap(pair.value)) this.visit(pair.value, visitor, `${path}.`);
      else if (!isGroup || !this.isEmpty(pair.value)) visitor.onProblem(isGroup, path, this.lineOf(pair));
    }
  }

  isEmpty(node: unknown): boolean {
    return node === null || (this.#yaml.isScalar(node) && node.value === null);
  }

  keyOf({ key }: Yaml.Pair): string {
    return String(this.#yaml.isScalar(key) ? key.value : key);
  }

  valueOf({ value }: Yaml.Pair): unknown {
    return this.#yaml.isNode(value) ? value.toJS(this.document) : value;
  }

  lineOf({ key }: Yaml.Pair): number | undefined {
    const start = this.#yaml.isScalar(key) ? key.range?.[0] : undefined;
    return start === undefined ? undefined : this.#lines.linePos(start).line;
  }
}

function explainKey(key: string, isGroup: boolean, paths: readonly string[]): string {
  const keys = new Set(
    paths.flatMap((path) => path.split('.').map((_, at, steps) => steps.slice(0, at + 1).join('.'))),
  );
  const groupOf = (path: string): string => path.replace(/\.?[^.]*$/, '');
  const listBelow = (group: string): string =>
    [...keys].flatMap((each) => (groupOf(each) === group ? each.split('.').slice(-1) : [])).join(', ');
  if (isGroup) return `is a group; allowed: ${listBelow(key) || 'settings'} below it`;
  const [candidate, siblings] = [nearest(key, [...keys]), listBelow(groupOf(key))];
  if (candidate !== undefined) return `does not exist; did you mean ${candidate}?`;
  return siblings === '' ? 'does not exist' : `does not exist; allowed: ${siblings}`;
}

/** A value of a setting before it is validated, and where it is written. */
export interface WrittenValue extends Pick<ConfigurationProblem, 'key' | 'line' | 'place'> {
  /** The setting's property, with a dot after that of its group. */
  readonly property: string;
  readonly value: unknown;
}

/** Gives each setting the last value that is written for it, and returns a problem for each invalid one. */
export function applySettings(
  candidate: object,
  values: readonly WrittenValue[],
  secretProperties: readonly string[] = [],
): ConfigurationProblem[] {
  for (const { property, value } of values) {
    const steps = property.split('.');
    const owner = steps.slice(0, -1).reduce((group, step) => Reflect.get(group, step) as object, candidate);
    Object.assign(owner, { [steps.at(-1)!]: value });
  }
  return [...invalidSettings(candidate)].map(([property, allowed]) => {
    const { key = property, line, place, value } = values.findLast((each) => each.property === property) ?? {};
    const isWords = Array.isArray(value) && value.every((each) => typeof each === 'string');
    const shown = secretProperties.includes(property)
      ? 'is not shown here'
      : JSON.stringify(isWords ? value.join() : value);
    return { key, line, place, sentence: `${shown}; allowed: ${allowed}` };
  });
}
