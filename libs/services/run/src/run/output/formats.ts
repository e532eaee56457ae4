import type { ConfigTree } from '@corral/live-config';
import { messageOf } from '@corral/primitives';
import type { EnvSpec, FileFormat } from '../options.js';
import { DOTENV_DIALECTS, type DotenvDialect, dotenvValue } from './dotenv-value.js';
import { propertiesText } from './escaping.js';
import { leavesOf, propertyName } from './leaves.js';
import { variablesOf } from './variables.js';
import { yamlText } from './yaml-text.js';

/** @throws Error naming a value that the format cannot hold */
export function formatValues(values: ConfigTree, format: FileFormat, env: EnvSpec): string {
  if (format === 'json') return `${JSON.stringify(values, undefined, 2)}\n`;
  if (format === 'yaml') return yamlText(values);
  if (format === 'properties') {
    return Array.from(leavesOf(values), ({ path, value }) => {
      const key = propertiesText(propertyName(path)).replaceAll(/(?<!^\\) /g, '\\ ');
      return `${key}=${propertiesText(String(value))}\n`;
    }).join('');
  }
  const dialect = DOTENV_DIALECTS.find((each) => format === `dotenv-${each}`);
  return Object.entries(variablesOf(values, env))
    .map(([name, text]) => dotenvLine(name, text, dialect))
    .join('');
}

function dotenvLine(name: string, text: string, dialect: DotenvDialect | undefined): string {
  try {
    return `${name}=${dotenvValue(text, dialect, (each) => `--file dotenv-${each}:PATH`)}\n`;
  } catch (cause) {
    throw new Error(`${name}: ${messageOf(cause)}`, { cause });
  }
}
