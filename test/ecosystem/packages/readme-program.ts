import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';

/** The first TypeScript block of a README as it is printed, with its addresses replaced by those of the test. */
export function readmeProgram(readme: string, addresses: Readonly<Record<string, string>>): string {
  const text = readFileSync(join(repositoryRoot(), readme), 'utf8');
  const [, program] = /^```ts(?: no-run)?\n(.*?)^```$/ms.exec(text) ?? [];
  if (program === undefined) throw new Error(`${readme} has no block of TypeScript`);
  // All addresses are replaced in one pass, because a port of the test, such as 28080, may contain a printed one.
  const printed = Object.keys(addresses).map((address) => address.replace(/\W/g, '\\$&'));
  return program.replace(new RegExp(printed.join('|'), 'g'), (found) => addresses[found]!);
}
