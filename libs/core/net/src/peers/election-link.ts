import type { ServerId } from '@corral/primitives';
import {
  FrameLengthError,
  FrameSplitter,
  MalformedRecordError,
  readElectionHello,
  readNotification,
  RecordReader,
  RecordStream,
  RecordWriter,
  writeElectionHello,
  writeNotification,
} from '@corral/wire';
import type { ElectionHello, Notification } from '@corral/zab';
import type { Socket } from 'node:net';
import { plainAddress } from './peer-endpoint.js';
import type { PeerLimits } from './peer-limits.js';

/** The longest hello of ZooKeeper is shorter. */
const HELLO_BYTES_MAX = 4096;

export interface ElectionLinkHandler {
  readonly onHello: (link: ElectionLink, hello: ElectionHello) => void;
  readonly onNotification: (link: ElectionLink, notification: Notification) => void;
  /** `fault` is set when the peer broke the protocol. */
  readonly onClosed: (link: ElectionLink, fault: string | undefined) => void;
}

/** One connection on the election port: a hello of the member that opened it, then notifications in both directions. */
export class ElectionLink {
  /** The member at the other end; undefined until its hello. */
  peer: ServerId | undefined;
  /** Whether a notification was received. */
  wasHeard = false;
  /** Whether this side closed the connection. */
  wasClosedHere = false;
  readonly remoteHost: string;
  readonly silence = new Silence();
  readonly #socket: Socket;
  readonly #handler: ElectionLinkHandler;
  readonly #splitter: FrameSplitter;
  readonly #reader = new RecordReader();
  readonly #writer = new RecordWriter(256);
  #hello: RecordStream | undefined;
  #fault: string | undefined;

  /** `peer` is given when this side opened the connection. */
  constructor(socket: Socket, limits: PeerLimits, handler: ElectionLinkHandler, peer?: ServerId) {
    this.#socket = socket;
    this.#handler = handler;
    this.peer = peer;
    this.remoteHost = plainAddress(socket.remoteAddress);
    this.#splitter = new FrameSplitter(limits.notificationBytesMax);
    if (peer === undefined) {
      this.#hello = new RecordStream(HELLO_BYTES_MAX);
      socket.setTimeout(limits.connectTimeoutMs, () => {
        this.#fail('no hello before the timeout');
      });
    }
    socket.on('data', (chunk: Buffer) => {
      this.#received(chunk);
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      handler.onClosed(this, this.#fault);
    });
    socket.resume();
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed && this.#fault === undefined;
  }

  #received(chunk: Buffer): void {
    if (!this.isOpen) return;
    try {
      if (this.#hello === undefined) this.#takeFrames(chunk);
      else this.#takeHello(this.#hello, chunk);
    } catch (error) {
      // Anything else is a bug of this member.
      if (!(error instanceof MalformedRecordError || error instanceof FrameLengthError)) throw error;
      this.#fail(error.message);
    }
  }

  #takeHello(stream: RecordStream, chunk: Buffer): void {
    stream.push(chunk);
    const hello = stream.read(readElectionHello);
    if (hello === undefined) return;
    this.#hello = undefined;
    this.#socket.setTimeout(0);
    this.peer = hello.serverId;
    this.#handler.onHello(this, hello);
    this.#takeFrames(stream.takeRest());
  }

  #takeFrames(chunk: Buffer): void {
    this.#splitter.push(chunk, (buffer, start, end) => {
      if (!this.isOpen) return;
      const notification = readNotification(this.#reader.reset(buffer, start, end));
      this.wasHeard = true;
      this.silence.heard();
      this.#handler.onNotification(this, notification);
    });
  }

  #fail(fault: string): void {
    this.#fault = fault;
    this.#socket.destroy();
  }

  sendHello(hello: ElectionHello): void {
    this.#writer.clear();
    writeElectionHello(this.#writer, hello);
    this.#write();
  }

  send(notification: Notification): void {
    this.#writer.clear();
    const at = this.#writer.beginFrame();
    writeNotification(this.#writer, notification);
    this.#writer.endFrame(at);
    this.#write();
  }

  #write(): void {
    this.#socket.write(Buffer.from(this.#writer.buffer.subarray(0, this.#writer.length)));
  }

  destroy(): void {
    this.wasClosedHere = true;
    this.#socket.destroy();
  }
}

/** A candidate repeats its vote at least every 2 s. After a longer pause, the next vote belongs to another election. */
const PAUSE_MS_MAX = 4_000;
/** Three repeated votes, and more than any round trip. */
const SILENCE_MS_MAX = 7_000;

/**
 * Notices an election connection that leads nowhere. The protocol has no pings, but a member answers the votes of a candidate, or sends its own.
 * After a network partition, TCP takes minutes to resume such a connection or to give it up, and the candidate could not rejoin meanwhile.
 */
export class Silence {
  #sinceMs = 0;
  /** `-Infinity` if the peer was heard after the last vote. */
  #askedAtMs = -Infinity;

  /** A candidate sends its vote. @returns whether it has done so for too long without an answer */
  asked(nowMs: number): boolean {
    if (nowMs - this.#askedAtMs > PAUSE_MS_MAX) this.#sinceMs = nowMs;
    this.#askedAtMs = nowMs;
    return nowMs - this.#sinceMs >= SILENCE_MS_MAX;
  }

  heard(): void {
    this.#askedAtMs = -Infinity;
  }
}
