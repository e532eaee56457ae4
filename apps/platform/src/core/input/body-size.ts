/** Counts what a large request contains before it is decoded: decoding takes time by the number of values, not of bytes. */
import { ProblemError } from '@corral/api';

/** No field of any request allows more entries. */
const ENTRIES_MAX = 100_000;
/** A report on 100,000 shards has about so many values. */
const VALUES_MAX = 700_000;
/** A smaller request cannot exceed the limits. */
const COUNTED_BYTES_MIN = 2 * ENTRIES_MAX;

const [QUOTE, COMMA, BACKSLASH, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('",\\[]{}');

function tooMany(what: string, max: number): ProblemError {
  const message = `must have at most ${max} ${what}`;
  return new ProblemError('too-large', `the body ${message}`, { errors: [{ field: 'body', message }] });
}

/** Leaves syntax errors to the parser. @throws ProblemError */
export function checkJsonSize(text: string): void {
  if (text.length < COUNTED_BYTES_MIN) return;
  const outer: number[] = [];
  let [commaCount, valueCount] = [0, 0];
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) at = endOfString(text, at);
    else if (code === CLOSE_LIST || code === CLOSE_OBJECT) commaCount = outer.pop() ?? 0;
    else if (code === COMMA || code === OPEN_LIST || code === OPEN_OBJECT) {
      if ((valueCount += 1) > VALUES_MAX) throw tooMany('values', VALUES_MAX);
      if (code !== COMMA) {
        outer.push(commaCount);
        commaCount = 0;
      } else if ((commaCount += 1) >= ENTRIES_MAX) throw tooMany('entries in one list or object', ENTRIES_MAX);
    }
  }
}

function endOfString(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let before = at - 1;
    while (text.charCodeAt(before) === BACKSLASH) before -= 1;
    if ((at - before) % 2 === 1) return at;
  }
  return text.length;
}

/** The field numbers of a protobuf message that hold messages, with the same for those. */
export type NestedFields = (fieldNumber: number) => NestedFields | undefined;

/** The same for a protobuf message. @throws ProblemError */
export function checkMessageSize(bytes: Uint8Array, nested: NestedFields): void {
  if (bytes.length < COUNTED_BYTES_MIN) return;
  let [at, valueCount] = [0, 0];
  const varint = (): number => {
    let value = 0;
    for (let scale = 1; at < bytes.length; scale *= 128) {
      const byte = bytes[at++]!;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) break;
    }
    return value;
  };
  const walk = (end: number, fields: NestedFields): void => {
    let [lastTag, repeatCount] = [0, 0];
    while (at < end) {
      if ((valueCount += 1) > VALUES_MAX) throw tooMany('values', VALUES_MAX);
      const tag = varint();
      repeatCount = tag === lastTag ? repeatCount + 1 : 1;
      if (repeatCount > ENTRIES_MAX) throw tooMany('entries in one list or map', ENTRIES_MAX);
      lastTag = tag;
      const wireType = tag & 7;
      if (wireType === 0) varint();
      else if (wireType === 1 || wireType === 5) at += wireType === 1 ? 8 : 4;
      else if (wireType === 2) {
        const length = varint();
        const next = Math.min(end, at + length);
        const inner = fields(tag >>> 3);
        if (inner !== undefined) walk(next, inner);
        at = next;
      }
    }
  };
  walk(bytes.length, nested);
}
