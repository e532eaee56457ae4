/** Node.js and browsers both have this class, but a pure package sees the types of neither. */
declare const TextDecoder: new (
  encoding?: string,
  options?: { fatal: boolean },
) => { decode(bytes: Uint8Array): string };

/** A file whose bytes are not UTF-8 text. */
export class NotTextError extends Error {
  override readonly name = 'NotTextError';
}

/** UTF-16 without a byte order mark passes for UTF-8, with a NUL beside each letter. */
const NUL = 0;

/**
 * Decodes a user's file, without its byte order mark. Only UTF-8 is read, because the letters of any other encoding could only be guessed.
 * `file` is the name for the message. @throws NotTextError
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  if (bytes.includes(NUL)) throw notText(bytes, file);
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw notText(bytes, file);
  }
}

function notText(bytes: Uint8Array, file: string): NotTextError {
  const [before = ''] = new TextDecoder().decode(bytes).split(/[\0\ufffd]/u, 1);
  return new NotTextError(`${file}:${before.split('\n').length} is not UTF-8; save the file as UTF-8`);
}
