import { decodeText, describeSystemError, messageOf } from '@corral/primitives';

/** A source cannot be imported. The message names the file or the key, and what is wrong with it. */
export class ImportError extends Error {
  override readonly name = 'ImportError';
}

/** Decodes the bytes of a file or of a key. @throws ImportError */
export function readSourceText(
  name: string,
  read: () => Uint8Array,
  encodingOf?: (bytes: Uint8Array) => string | null,
): string {
  try {
    const bytes = read();
    return decodeText(bytes, name, encodingOf?.(bytes));
  } catch (cause) {
    throw new ImportError(describeSystemError(cause, name) ?? `${name}: ${messageOf(cause)}`, { cause });
  }
}
