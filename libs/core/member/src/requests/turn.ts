import type { RecordReader } from '@corral/wire';
import type { Connection, Frame } from '../connections/connection.js';
import { addSample } from '../usage/request-samples.js';
import type { PendingRequest } from './pending-request.js';
import type { RequestContext } from './request-context.js';

/** One turn of the loop: a chunk of requests, or a committed batch. It reads the clocks once and counts what was answered. */
export class Turn {
  readonly #context: RequestContext;
  #running = false;
  #reads = 0;
  nowMs = 0;
  wallClockMs = 0;
  /** The frame that is being handled. Fields instead of an object save an allocation per request. */
  #buffer: Buffer | undefined;
  #start = 0;
  #end = 0;

  constructor(context: RequestContext) {
    this.#context = context;
  }

  /** Reads the clocks, once per turn. */
  begin(): void {
    if (this.#running) return;
    const { clock } = this.#context.ports;
    this.#running = true;
    this.nowMs = clock.monotonicMs();
    this.wallClockMs = clock.wallClockMs();
  }

  setFrame(buffer: Buffer, start: number, end: number): void {
    this.#buffer = buffer;
    this.#start = start;
    this.#end = end;
  }

  /** The frame that is being handled, to be kept. */
  get frame(): Frame | undefined {
    return this.#buffer && { buffer: this.#buffer, start: this.#start, end: this.#end };
  }

  end(): void {
    this.#running = false;
    this.#buffer = undefined;
    this.#reads = 0;
  }

  noteFrame(connection: Connection): void {
    this.#context.statistics.packetsReceived += 1;
    connection.packetsReceived += 1;
  }

  /** Counts the request whose body the reader stands at for its path. */
  noteRequest(type: number, reader: RecordReader): void {
    const { requestSamples } = this.#context.statistics;
    if (requestSamples.take()) addSample(requestSamples, type, reader, this.nowMs);
  }

  /** Counts a reply; `cons` shows `name`. */
  noteAnswer(connection: Connection, name: string, xid: number): void {
    connection.lastOperation = name;
    // Pings and auth have negative xids; operators want to see the last real request.
    if (xid >= 0) connection.lastCxid = xid;
    connection.lastZxid = this.#context.tree.appliedZxid;
    connection.lastResponseAtMs = this.nowMs;
    connection.packetsSent += 1;
    this.#context.statistics.packetsSent += 1;
  }

  noteRead(): void {
    this.#reads += 1;
  }

  /** Counts the latency of all reads of a chunk. */
  noteReadLatency(connection: Connection, endedAtMs: number): void {
    if (this.#reads > 0) this.#noteLatency(connection, 'read', endedAtMs - this.nowMs, this.#reads);
  }

  noteWriteLatency(connection: Connection, pending: PendingRequest): void {
    this.#noteLatency(connection, 'write', this.nowMs - pending.receivedAtMs, 1);
  }

  #noteLatency(connection: Connection, kind: 'read' | 'write', latencyMs: number, count: number): void {
    this.#context.statistics.requestLatency.add(latencyMs, count);
    connection.latency.add(latencyMs, count);
    connection.lastLatencyMs = latencyMs;
    this.#context.ports.metrics?.requestsAnswered(kind, latencyMs, count);
  }
}
