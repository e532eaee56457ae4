import { readFileSync } from 'node:fs';
import { ConfigurationError, decodeText, errorCodeOf, messageOf } from '@corral/primitives';

/** `allowed` names the kinds of file that the server reads. @throws ConfigurationError */
export function readSettingsFile(file: string, allowed: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (cause) {
    const faults: Readonly<Record<string, string>> = {
      ENOENT: 'does not exist',
      EISDIR: `is a directory; allowed: ${allowed}`,
      EACCES: 'cannot be read: permission denied',
    };
    const sentence = faults[errorCodeOf(cause) ?? ''] ?? `cannot be read: ${messageOf(cause)}`;
    throw new ConfigurationError(file, [{ key: '', line: undefined, sentence }], { cause });
  }
}
