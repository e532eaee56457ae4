/** Node.js and browsers both have this class, but a pure package sees the types of neither. */
declare const TextDecoder: new (
  encoding?: string,
  options?: { fatal: boolean },
) => { decode(bytes: Uint8Array): string };

/** A file whose bytes are not UTF-8 text. */
export class NotTextError extends Error {
  override readonly name = 'NotTextError';
}

/**
 * Decodes a user's file, without its byte order mark. It must be UTF-8 unless that mark has told another `encoding`, because the letters
 * could only be guessed. `file` is the name for the message. @throws NotTextError
 */
export function decodeText(bytes: Uint8Array, file: string, encoding?: string | null): string {
  let text: string;
  try {
    text = new TextDecoder(encoding ?? 'utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw notText(bytes, file);
  }
  // UTF-16 without a byte order mark passes for UTF-8, with a NUL beside each letter.
  if (text.includes('\0')) throw notText(bytes, file);
  return text;
}

function notText(bytes: Uint8Array, file: string): NotTextError {
  const [before = ''] = new TextDecoder().decode(bytes).split(/[\0\ufffd]/u, 1);
  return new NotTextError(`${file}:${before.split('\n').length} is not UTF-8; save the file as UTF-8`);
}
