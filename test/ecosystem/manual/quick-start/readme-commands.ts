/** What the README tells its reader to type. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';

/** A block of code of the README. */
export interface ReadmeBlock {
  /** `sh`, `python`, … */
  readonly language: string;
  readonly text: string;
}

/** The blocks of code in a README, in order, except those marked `no-run`. */
export function readmeBlocks(file: string): ReadmeBlock[] {
  const readme = readFileSync(join(repositoryRoot(), file), 'utf8');
  return [...readme.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)].map(([, language = '', text = '']) => ({
    language,
    text,
  }));
}

/** The commands of a block: its lines, those that a backslash continues joined, without empty ones and comments. */
export function commandsOf({ text }: ReadmeBlock): string[] {
  return text
    .replace(/\\\n\s*/g, '')
    .split('\n')
    .filter((line) => line.trim() !== '' && !line.startsWith('#'));
}
