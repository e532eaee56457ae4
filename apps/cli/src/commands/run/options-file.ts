import type { CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { nearest } from '@corral/primitives';
import { parse } from 'yaml';
import { UsageError } from '../../command.js';
import { readTextFile } from '../../read-text-file.js';
import { commandOf } from './flag-values.js';

/** Sets the options that the command line leaves out, and returns the file's `command`. @throws UsageError naming the key */
export function applyOptionsFile(command: CommandUnknownOpts, file: string): readonly string[] {
  const { command: words = [], ...entries } = readMap(file);
  const options = command.options.filter(({ hidden, long, negate }) => !hidden && !negate && long !== '--options');
  const isConnected = ['context', 'server', 'url'].some((name) => command.getOptionValue(name) !== undefined);
  for (const [key, value] of Object.entries(entries)) {
    const option = options.find(({ long }) => long === `--${key}`);
    if (option === undefined) {
      const similar = nearest(key, [...options.map((each) => each.name()), 'command']);
      throw new UsageError(`${file}: unknown option "${key}"${similar ? `; did you mean "${similar}"?` : ''}`);
    }
    const parsed = valueOf(option, value, `${file}: ${key}`);
    const name = option.attributeName();
    const isOverridden =
      command.getOptionValue(name) !== undefined || (isConnected && ['context', 'server', 'url'].includes(key));
    if (!isOverridden) command.setOptionValue(name, parsed);
  }
  if (typeof words === 'string') return commandOf(`${file}: command`, words);
  if (Array.isArray(words) && words.every((word) => typeof word === 'string')) return words;
  throw new UsageError(`${file}: command must be a string or a list of strings`);
}

function readMap(file: string): Record<string, unknown> {
  const text = readTextFile(file);
  let parsed: unknown;
  try {
    // Every scalar stays text, as on a command line: the mode 0640 and the version 1.10 are not numbers.
    parsed = parse(text, { schema: 'failsafe', logLevel: 'error' });
  } catch (error) {
    throw new UsageError(`${file}: ${(error as Error).message.split('\n', 1)[0]}`);
  }
  if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) return parsed as Record<string, unknown>;
  throw new UsageError(`${file} must be a map of options, such as "service: billing"`);
}

function valueOf(option: Option, value: unknown, place: string): unknown {
  if (!option.required) {
    const word = typeof value === 'string' ? value.toLowerCase() : undefined;
    if (word === 'true' || word === 'false') return word === 'true';
    throw new UsageError(`${place} must be true or false`);
  }
  const isMap =
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    (option.flags.includes('=') || option.long === '--upstream');
  const items: unknown[] = isMap
    ? Object.entries(value).map(
        ([key, item]: [string, unknown]) =>
          typeof item === 'string' && `${key}${option.long === '--upstream' && !/^\d+$/.test(key) ? ':' : '='}${item}`,
      )
    : [value].flat();
  if (!items.every((item) => typeof item === 'string')) throw new UsageError(`${place} must be a string`);
  let parsed: unknown;
  try {
    for (const item of items) parsed = option.parseArg ? option.parseArg(item, parsed) : item;
  } catch (error) {
    throw new UsageError(`${place} is invalid. ${(error as Error).message}`);
  }
  if (items.length > 1 && typeof parsed !== 'object') throw new UsageError(`${place} takes one value, not a list`);
  return parsed;
}
