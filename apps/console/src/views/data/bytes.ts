import type { ZnodeState } from '../../common/api/types.js';

/** The data of a znode in the forms in which people read it. */

/** The data as it is stored. */
export function bytesOf({ data = '', encoding }: Partial<ZnodeState>): Uint8Array {
  if (encoding !== 'base64') return new TextEncoder().encode(data);
  return Uint8Array.from(atob(data), (character) => character.charCodeAt(0));
}

/** Returns the data as text, unless it has control characters, which only binary formats use. */
export function textOf({ data = '', encoding }: Partial<ZnodeState>): string | undefined {
  return encoding === 'utf8' && !/[^\P{Cc}\t\n\r]/u.test(data) ? data : undefined;
}

/** Indents JSON, and keeps the digits of its numbers. The result is `undefined` for what is no JSON, or just a number or a word. */
export function prettyJson(text: string): string | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    JSON.parse(text);
    // A double holds only 53 bits, so numbers pass through the parser as marked strings.
    const marked = text.replaceAll(/"(?:[^"\\]|\\.)*"|(-?\d[\d.eE+-]*)/g, (token, number?: string) => (number ? `"\\u0000#${number}"` : token));
    return JSON.stringify(JSON.parse(marked), undefined, 2).replaceAll(/"\\u0000#([^"]*)"/g, '$1');
  } catch {
    return undefined;
  }
}

const ROW_BYTES = 16;
/** More is nothing that a person reads. */
const DUMP_BYTES_MAX = 16_384;

/** Offset, bytes and characters, 16 in a line. */
export function hexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < Math.min(bytes.length, DUMP_BYTES_MAX); at += ROW_BYTES) {
    const row = [...bytes.subarray(at, at + ROW_BYTES)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const characters = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hex.padEnd(3 * ROW_BYTES - 1)}  ${characters}`);
  }
  if (bytes.length > DUMP_BYTES_MAX) lines.push(`… ${bytes.length - DUMP_BYTES_MAX} more bytes`);
  return lines.join('\n');
}

/** A size for people. */
export function describeSize(bytes: number): string {
  if (bytes < 1_024) return `${bytes} B`;
  return bytes < 1_048_576 ? `${(bytes / 1_024).toFixed(1)} KiB` : `${(bytes / 1_048_576).toFixed(1)} MiB`;
}
