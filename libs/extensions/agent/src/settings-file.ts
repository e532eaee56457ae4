import { type ConfigurationProblem, decodeText, textRule } from '@corral/primitives';
import { parseAddress } from '@corral/run';
import { Obeys } from '@corral/server-kit';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

export const LINE = textRule(/^[^\n\r\0]+$/, 'a line of text');

export const IsLine = Obeys(LINE);
export const IsAddress = Obeys({
  allowed: 'an address of the form HOST:PORT',
  accepts: (value) => typeof value === 'string' && parseAddress(value) !== undefined,
});

const isWords = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((word) => typeof word === 'string');

export const IsWords = Obeys({ allowed: 'a list of strings, such as [a, "1"]', accepts: isWords });
export const IsCommand = Obeys({
  allowed: 'a list of strings that begins with a program, such as [a, "1"]',
  accepts: (value) => isWords(value) && Boolean(value[0]),
});

/** The agent's settings file while it is read: its problems so far, and what its relative paths mean. */
export class SettingsFile {
  readonly problems: ConfigurationProblem[] = [];

  constructor(readonly directory: string) {}

  fail(key: string, sentence: string): undefined {
    this.problems.push({ key, sentence });
    return undefined;
  }

  path<T extends string | undefined>(path: T): T {
    return (path && resolve(this.directory, path)) as T;
  }

  /** A name to look up in `PATH`, or a path. */
  program(name: string): string {
    return name.includes('/') ? this.path(name) : name;
  }

  command(words: readonly string[] | undefined): string[] | undefined {
    return words?.map((word, index) => (index === 0 ? this.program(word) : word));
  }

  /** The first line of the file that a setting names. */
  secret(key: string, file: string | undefined): string | undefined {
    if (file === undefined) return undefined;
    try {
      return (
        decodeText(readFileSync(this.path(file)), this.path(file)).split(/\r?\n/)[0] ||
        this.fail(key, `${this.path(file)} is empty`)
      );
    } catch (error) {
      return this.fail(key, `cannot be read: ${(error as Error).message}`);
    }
  }
}
