import { buffer } from 'node:stream/consumers';

/** The data argument of a command: the text itself, or standard input for `-`. */
export const dataOf = async (text: string): Promise<Buffer> =>
  text === '-' ? buffer(process.stdin) : Buffer.from(text);
