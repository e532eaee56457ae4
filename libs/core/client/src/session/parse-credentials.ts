import { InvalidOptionError } from '../errors/connection-errors.js';
import type { AuthInfo } from './credentials.js';

/**
 * Reads credentials from the text of a file or an environment variable: one a line, the scheme before the first colon, as in
 * `digest:user:password`. Lines that begin with `#` are comments. @throws InvalidOptionError, which does not repeat the text
 */
export function parseCredentials(option: string, text: string): AuthInfo[] {
  const lines = text.split(/\r?\n/u).filter((line) => line.trim() !== '' && !line.startsWith('#'));
  const credentials = lines.map((line) => {
    const colon = line.indexOf(':');
    return { scheme: line.slice(0, Math.max(colon, 0)), data: line.slice(colon + 1) };
  });
  if (credentials.length > 0 && credentials.every(({ scheme }) => /^\w+$/u.test(scheme))) return credentials;
  throw new InvalidOptionError(option, 'must have lines of a scheme and its data, such as digest:user:password');
}
