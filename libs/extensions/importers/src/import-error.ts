import { decodeText, describeSystemError, messageOf } from '@corral/primitives';

/** A source cannot be imported. The message names the file or the key, and what is wrong with it. */
export class ImportError extends Error {
  override readonly name = 'ImportError';
}

/** Decodes the bytes of a file or of a key. @throws ImportError */
export function readSourceText(name: string, read: () => Uint8Array): string {
  try {
    return decodeText(read(), name);
  } catch (cause) {
    throw new ImportError(describeSystemError(cause, name) ?? `${name}: ${messageOf(cause)}`, { cause });
  }
}
