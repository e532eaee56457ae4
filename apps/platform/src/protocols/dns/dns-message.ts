/** Messages of DNS as bytes (RFC 1035), with the size that the caller takes (RFC 6891). */
import {
  type Answer,
  AUTHORITATIVE_ANSWER,
  decode,
  type DecodedPacket,
  encode,
  encodingLength,
  type OptAnswer,
  type Question,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
} from 'dns-packet';

/** Where the header has the numbers of answers, authorities and additional records. */
const COUNTS_AT = 6;
const RESPONSE_BIT = 0x80;
const OPCODE_MASK = 0x7800;
/** Extended by a byte of the OPT record: BADVERS is 16, of which the header has the lower four bits. */
const BAD_VERSION = { rcode: 0, extendedRcode: 1 };
/** What HAProxy takes; it does not ask again over TCP. Callers that avoid fragments announce less. */
const UDP_BYTES_MAX = 8_192;
const UDP_BYTES_MIN = 512;
const TCP_BYTES_MAX = 65_535;

/** Tells callers that know EDNS what this server takes. */
const EDNS: OptAnswer = {
  type: 'OPT',
  name: '.',
  udpPayloadSize: 1_232,
  extendedRcode: 0,
  ednsVersion: 0,
  flags: 0,
  flag_do: false,
  options: [],
};

/** Extended DNS Errors (RFC 8914), which may accompany any answer. */
const EXTENDED_ERROR = 15;
const STALE_ANSWER = 3;
const STALE_NXDOMAIN_ANSWER = 19;

function ednsOf({ isStale, rcode }: DnsReply): OptAnswer {
  if (isStale !== true) return EDNS;
  const data = Buffer.of(0, rcode === 'no such name' ? STALE_NXDOMAIN_ANSWER : STALE_ANSWER);
  // The types of dns-packet list only the options that it can decode.
  return { ...EDNS, options: [{ code: EXTENDED_ERROR, data } as unknown as OptAnswer['options'][number]] };
}

/** How a query ended. */
export const RCODES = {
  ok: 0,
  'format error': 1,
  'server failure': 2,
  'no such name': 3,
  'not implemented': 4,
  refused: 5,
};

export type Rcode = keyof typeof RCODES;

/** A query with one question. */
export interface DnsQuery {
  readonly id: number;
  readonly question: Question;
  readonly isRecursive: boolean;
  /** The caller's size of messages over UDP; `undefined`: it does not know EDNS. */
  readonly udpBytesMax: number | undefined;
}

/** What a query is answered with. */
export interface DnsReply {
  readonly rcode: Rcode;
  readonly isAuthoritative?: boolean;
  /** It is the last known state: the ensemble is unreachable. */
  readonly isStale?: boolean;
  readonly answers?: readonly Answer[];
  readonly authorities?: readonly Answer[];
  readonly additionals?: readonly Answer[];
}

/** Reads a message: a query, the bytes that refuse it, or `undefined` for what must not be answered, such as an answer. */
export function readQuery(bytes: Buffer): DnsQuery | Buffer | undefined {
  if (bytes.length < HEADER_BYTES || (bytes[2]! & RESPONSE_BIT) !== 0) return undefined;
  const id = bytes.readUInt16BE(0);
  if ((bytes.readUInt16BE(2) & OPCODE_MASK) !== 0) return refusal(bytes, RCODES['not implemented']);
  let packet: DecodedPacket;
  try {
    packet = decode(bytes);
  } catch {
    return refusal(bytes, RCODES['format error']);
  }
  const { questions = [], additionals = [], flags = 0 } = packet;
  const [question] = questions;
  if (question === undefined || questions.length > 1) return refusal(bytes, RCODES['format error']);
  if (!isRepeatable(question, bytes)) return refusal(bytes, RCODES['format error']);
  const edns = additionals.find((each): each is OptAnswer => each.type === 'OPT');
  if (edns !== undefined && edns.ednsVersion > 0) {
    return refusal(bytes, BAD_VERSION.rcode, { ...EDNS, extendedRcode: BAD_VERSION.extendedRcode });
  }
  return { id, question, isRecursive: (flags & RECURSION_DESIRED) !== 0, udpBytesMax: edns?.udpPayloadSize };
}

/** Whether the answer can repeat the question byte by byte. Names with a dot within a label, or bytes that are no text, cannot be. */
function isRepeatable(question: Question, message: Buffer): boolean {
  const repeated = encode({ questions: [question] }).subarray(HEADER_BYTES);
  return repeated.equals(message.subarray(HEADER_BYTES, HEADER_BYTES + repeated.length));
}

/** An answer without a question, to what could not be read. Callers ignore one with another opcode than theirs. */
function refusal(query: Buffer, rcode: number, ...additionals: OptAnswer[]): Buffer {
  const flags = (query.readUInt16BE(2) & (OPCODE_MASK | RECURSION_DESIRED)) | rcode;
  return encode({ id: query.readUInt16BE(0), type: 'response', flags, additionals });
}

/** The answer as bytes. What does not fit is left out, and the caller is told to ask again over TCP. */
export function writeReply(query: DnsQuery, reply: DnsReply, transport: 'udp' | 'tcp'): Buffer {
  const { id, question, isRecursive, udpBytesMax } = query;
  const edns = udpBytesMax === undefined ? [] : [ednsOf(reply)];
  const bytesMax =
    transport === 'tcp' ? TCP_BYTES_MAX : Math.min(UDP_BYTES_MAX, Math.max(UDP_BYTES_MIN, udpBytesMax ?? 0));
  const flags =
    RCODES[reply.rcode] |
    (reply.isAuthoritative === true ? AUTHORITATIVE_ANSWER : 0) |
    (isRecursive ? RECURSION_DESIRED : 0);
  const { answers = [], authorities = [], additionals = [] } = reply;
  const writer = new RecordWriter(encode({ id, type: 'response', flags, questions: [question] }));
  const room = bytesMax - (encodingLength({ additionals: edns }) - HEADER_BYTES);
  const answerCount = writer.append(answers, room);
  const isWhole = answerCount === answers.length;
  const authorityCount = isWhole ? writer.append(authorities, room) : 0;
  // Additional records are a courtesy: an answer without them is whole.
  const additionalCount = (isWhole ? writer.append(additionals, room) : 0) + writer.append(edns, bytesMax);
  const bytes = writer.toBuffer();
  if (!isWhole) bytes.writeUInt16BE(bytes.readUInt16BE(2) | TRUNCATED_RESPONSE, 2);
  [answerCount, authorityCount, additionalCount].forEach((count, i) => bytes.writeUInt16BE(count, COUNTS_AT + 2 * i));
  return bytes;
}

const HEADER_BYTES = 12;
const POINTER_BITS = 0xc000;
const POINTER_OFFSET_MAX = 0x3fff;
/** Type, class, time to live and length of the data. */
const RECORD_FIELDS_BYTES = 10;
/** Where the name begins in the data of those records that lead to another name. */
const TARGET_OFFSETS: Readonly<Record<string, number>> = { CNAME: 0, NS: 0, SRV: 6 };

/**
 * Appends records to a message, with their owner names compressed (RFC 1035, section 4.1.4), which dns-packet does not do. Names within
 * the data stay whole, as RFC 2782 requires for SRV.
 */
class RecordWriter {
  readonly #parts: Buffer[];
  /** Where each name was first written, by its bytes. */
  readonly #offsets = new Map<string, number>();
  #length: number;

  /** `head`: the header and the one question. */
  constructor(head: Buffer) {
    this.#parts = [head];
    this.#length = head.length;
    this.#remember(nameAt(head, HEADER_BYTES), HEADER_BYTES);
  }

  /** Appends records as long as the message stays within the size, and returns how many. */
  append(records: readonly Answer[], bytesMax: number): number {
    const end = records.findIndex((record) => !this.#appendOne(record, bytesMax));
    return end === -1 ? records.length : end;
  }

  toBuffer(): Buffer {
    return Buffer.concat(this.#parts);
  }

  #appendOne(record: Answer, bytesMax: number): boolean {
    const whole = encode({ answers: [record] }).subarray(HEADER_BYTES);
    const name = nameAt(whole, 0);
    const rest = whole.subarray(name.length);
    const offset = this.#offsets.get(name.toString('latin1'));
    const owner = offset === undefined ? name : pointerTo(offset);
    if (this.#length + owner.length + rest.length > bytesMax) return false;
    const targetOffset = TARGET_OFFSETS[record.type];
    if (targetOffset !== undefined) {
      const at = RECORD_FIELDS_BYTES + targetOffset;
      this.#remember(nameAt(rest, at), this.#length + owner.length + at);
    }
    this.#parts.push(owner, rest);
    this.#length += owner.length + rest.length;
    return true;
  }

  #remember(name: Buffer, offset: number): void {
    // The root's name is shorter than a pointer.
    if (name.length > 1 && offset <= POINTER_OFFSET_MAX) this.#offsets.set(name.toString('latin1'), offset);
  }
}

function nameAt(bytes: Buffer, start: number): Buffer {
  let end = start;
  for (let length = bytes.readUInt8(end); length > 0; length = bytes.readUInt8(end)) end += 1 + length;
  return bytes.subarray(start, end + 1);
}

function pointerTo(offset: number): Buffer {
  const pointer = Buffer.allocUnsafe(2);
  pointer.writeUInt16BE(POINTER_BITS | offset);
  return pointer;
}
