import { dataOf } from '../../data-of.js';
import { readTextFile } from '../../read-text-file.js';

/** The text of a file, or of standard input for `-`. @throws CommandFailedError */
export async function readText(file: string): Promise<string> {
  return file === '-' ? readTextFile('standard input', await dataOf('-')) : readTextFile(file);
}
