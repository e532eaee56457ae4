import { isBlank, parseContent } from '@corral/live-config/internal';
import { durationMs } from '../../command-line/parsers.js';
import { UsageError } from '../../command.js';
import { dataOf } from '../../data-of.js';
import { readTextFile } from '../../read-text-file.js';

const DURATIONS = new Set(['soakMs', 'watchMs', 'gateTimeoutMs']);

/** A policy or a rollout, from YAML or JSON. Its durations may have units, like those of flags. @throws ParseError | UsageError */
export function readSpec(file: string): unknown {
  const convert = (value: unknown, key: string): unknown => {
    if (DURATIONS.has(key) && typeof value === 'string') return durationIn(file, key, value);
    // Labels have names of the user's choice.
    if (typeof value !== 'object' || value === null || key === 'labels') return value;
    if (Array.isArray(value)) return value.map((each) => convert(each, ''));
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, convert(each, name)]));
  };
  const text = readTextFile(file);
  if (isBlank('yaml', text)) throw new UsageError(`${file} is empty; a policy without rules is written {}`);
  return convert(parseContent('yaml', text, file), '');
}

function durationIn(file: string, key: string, text: string): number {
  try {
    return durationMs(text);
  } catch (error) {
    throw new UsageError(`${file}: ${key} is ${JSON.stringify(text)}. ${(error as Error).message}`);
  }
}

/** The text of a file, or of standard input for `-`. @throws CommandFailedError */
export async function readText(file: string): Promise<string> {
  return file === '-' ? readTextFile('standard input', await dataOf('-')) : readTextFile(file);
}
