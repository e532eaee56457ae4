/**
 * Reads HTTP/1 messages without the streams that `node:http` builds around each, which alone cost more than four times what nginx does.
 * Header values are bytes, so each byte is one character here. The parser is lenient, so this file refuses the ambiguous lengths.
 */
import parsing from 'http-parser-js';

export interface Head {
  readonly method: string;
  readonly url: string;
  readonly status: number;
  readonly statusText: string;
  /** The header lines that are not about one connection. */
  readonly lines: string;
  /** The headers that the forwarder looks at, by their names in lower case. */
  readonly fields: Readonly<Record<string, string | undefined>>;
  readonly isChunked: boolean;
  readonly isHttp10: boolean;
  /** Whether the connection goes on with another protocol after this head. */
  readonly isUpgrade: boolean;
  readonly keepsAlive: boolean;
}

export interface MessageSink {
  /** Returns `false` if the message has no body whatever its headers say, as the answer to a HEAD. */
  onHead(head: Head): boolean;
  onBody(chunk: Buffer): void;
  onEnd(): void;
}

export interface MessageReader {
  /** Returns an error if the message is malformed, or the bytes that follow an upgrade. The reader is unusable after either. */
  read(data: Buffer): Buffer | Error | undefined;
  /** Notes the end of the connection, which also ends an answer that has no length. */
  finish(): void;
  /** Whether a line has begun and not ended. After a message, that is a surplus which would garble the next one. */
  isInLine(): boolean;
}

const { HTTPParser } = parsing;
// The instance decides how large the headers may be, so this limit is far above the usual ones.
Object.assign(HTTPParser, { encoding: 'latin1', maxHeaderSize: 1024 * 1024 });
const METHODS = HTTPParser.methods;
METHODS.push('QUERY');

const HOP_BY_HOP = new Set(
  'connection keep-alive proxy-connection upgrade http2-settings te trailer expect'.split(' '),
);
const FRAMING = new Set(['content-length', 'transfer-encoding']);
const READ = new Set('accept baggage content-length content-type expect host transfer-encoding upgrade'.split(' '));
/** Java's client offers HTTP/2 with an ordinary request, and Apache's offers TLS. As an upgrade, that would tie it to one instance. */
const IGNORED_OFFER = /^(?:h2c|TLS\/)/i;
const AMBIGUOUS = 'the message has more than one length, or a transfer encoding other than chunked';
const [READ_BODY, SKIP_BODY, STOP] = [0, 1, 2];

/** Informational answers, trailers and chunk extensions are dropped. */
export function readMessages(type: 'REQUEST' | 'RESPONSE', sink: MessageSink): MessageReader {
  const parser = new HTTPParser(type);
  let stop: Error | 'upgraded' | undefined;
  let isHidden = false;
  parser[HTTPParser.kOnHeadersComplete] = (info): number => {
    const { headers, statusCode: status = 0, statusMessage: statusText = '', url = '' } = info;
    const fields: Record<string, string | undefined> = {};
    let [lines, isAmbiguous] = ['', false];
    for (let i = 0; i < headers.length; i += 2) {
      const name = headers[i]!.toLowerCase();
      // An application that copies the headers of another message repeats those that its server adds, and clients accept that.
      if (FRAMING.has(name)) isAmbiguous ||= (fields[name] ?? headers[i + 1]) !== headers[i + 1];
      // The members of `baggage` may be spread over several lines.
      if (name === 'baggage' && fields[name] !== undefined) fields[name] += `,${headers[i + 1]}`;
      else if (READ.has(name)) fields[name] = headers[i + 1];
      if (!HOP_BY_HOP.has(name) && !FRAMING.has(name)) lines += `${headers[i]}: ${headers[i + 1]}\r\n`;
    }
    const encoding = fields['transfer-encoding']?.toLowerCase();
    const isChunked = encoding === 'chunked';
    const isHttp10 = info.versionMinor === 0;
    const hasBoth = isChunked && fields['content-length'] !== undefined;
    isAmbiguous ||= (hasBoth && type === 'REQUEST') || (encoding !== undefined && (!isChunked || isHttp10));
    if (isAmbiguous) stop = new Error(AMBIGUOUS);
    // The chunks of an answer override its length (RFC 9112, section 6.3). Its connection is not trusted with another answer.
    if (hasBoth) fields['content-length'] = undefined;
    if (fields['content-length'] !== undefined) lines += `Content-Length: ${fields['content-length']}\r\n`;
    isHidden = stop !== undefined || (status >= 100 && status < 200 && status !== 101);
    if (isHidden) return stop === undefined ? SKIP_BODY : STOP;
    const hasBody = isChunked || Number(fields['content-length'] ?? 0) > 0;
    const isOffer = info.upgrade && !hasBody && !IGNORED_OFFER.test(fields['upgrade'] ?? 'h2c');
    const isUpgrade = type === 'REQUEST' ? isOffer : status === 101;
    const [method, keepsAlive] = [METHODS[info.method] ?? '', info.shouldKeepAlive && !hasBoth];
    const head = { method, url, status, statusText, lines, fields, isChunked, isHttp10, isUpgrade, keepsAlive };
    // The parser takes every offer for an upgrade, and would not read its chunks.
    Object.assign(parser, { isChunked });
    const wantsBody = sink.onHead(head);
    if (isUpgrade) stop = 'upgraded';
    return isUpgrade ? STOP : wantsBody ? READ_BODY : SKIP_BODY;
  };
  parser[HTTPParser.kOnBody] = (chunk): void => sink.onBody(chunk);
  parser[HTTPParser.kOnMessageComplete] = (): void => (isHidden ? undefined : sink.onEnd());
  return {
    read: (data) => {
      for (let at = 0; at < data.length;) {
        const length = parser.execute(data, at, data.length - at);
        if (typeof length !== 'number') return length;
        at += length;
        if (stop !== undefined) return stop === 'upgraded' ? data.subarray(at) : stop;
      }
      return undefined;
    },
    finish: () => void parser.finish(),
    isInLine: () => Reflect.get(parser, 'line') !== '',
  };
}

export const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

export const LAST_CHUNK = bytesOf('0\r\n\r\n');
const LINE_END = bytesOf('\r\n');

export const asChunk = (data: Buffer): Buffer[] => [bytesOf(`${data.length.toString(16)}\r\n`), data, LINE_END];

export const joined = (pieces: readonly Buffer[]): Buffer => (pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces));
