import { messageOf } from '@corral/primitives';
import { NoInstanceError } from '@corral/registry';
import { BAGGAGE, baggageWithLane, laneInBaggage } from '@corral/registry/internal';
import type { HostClock } from '@corral/timing';
import type { Socket } from 'node:net';
import { InstanceLinks, type Link, type LinkUser } from './instance-links.js';
import { asChunk, bytesOf, type Head, joined, LAST_CHUNK, readMessages } from './message-reader.js';
import type { Route, Target } from './route.js';
import { tunnel } from './tunnel.js';

const BAD_REQUEST = 'HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n';

/** Passes the HTTP requests of the program's connections on. It sets no time limit, because the program has its own. */
export class Forwarder {
  openCount = 0;
  readonly #links = new InstanceLinks();

  constructor(
    private readonly route: Route,
    private readonly clock: HostClock,
  ) {}

  /** Serves the requests of a connection in turn. An idle connection stays open, because closing it could meet the next request. */
  serve(client: Socket): void {
    const gone = new AbortController();
    const queue: Exchange[] = [];
    let reading: Exchange | undefined;
    let isMalformed = false;
    const refuse = (): void => void client.end(BAD_REQUEST).resume();
    const program: Program = {
      client,
      clock: this.clock,
      gone: gone.signal,
      links: this.#links,
      route: this.route,
      onDone: (next) => {
        this.openCount -= 1;
        queue.shift();
        if (next === 'close') client.off('data', onData).end().resume();
        else if (next === 'tunnel') client.off('end', onEnd);
        else if (queue.length > 0) void queue[0]!.run();
        else if (isMalformed) refuse();
        else if (client.isPaused()) client.resume();
      },
    };
    const reader = readMessages('REQUEST', {
      onHead: (head) => {
        this.openCount += 1;
        queue.push((reading = new Exchange(program, head)));
        return true;
      },
      onBody: (chunk) => reading!.addToRequest(chunk),
      onEnd: () => reading!.endRequest(),
    });
    const onData = (data: Buffer): void => {
      const wasIdle = queue.length === 0;
      const rest = reader.read(data);
      if (rest !== undefined) client.off('data', onData).pause();
      if (Buffer.isBuffer(rest)) client.unshift(rest);
      else if (rest !== undefined) {
        isMalformed = true;
        // The instance must see a broken request break off.
        if (reading?.isRequestOver === false) return void client.destroy();
        if (queue.length === 0) return refuse();
      }
      // A request begins only now, so that one write sends all of it that has arrived.
      if (wasIdle) void queue[0]?.run();
      else queue[0]?.sendRequest();
      if (queue.length > 1) client.pause();
    };
    const onEnd = (): void => void (client.writableEnded || client.destroy());
    client.on('data', onData).on('end', onEnd);
    client.on('drain', () => queue[0]?.resumeAnswer());
    client.once('close', () => {
      this.openCount -= queue.length;
      gone.abort();
      for (const exchange of queue.splice(0)) exchange.abandon();
    });
  }

  close(): void {
    this.#links.close();
  }
}

/** One connection of the program, and what its requests share. */
interface Program {
  readonly client: Socket;
  readonly clock: HostClock;
  readonly gone: AbortSignal;
  readonly links: InstanceLinks;
  readonly route: Route;
  onDone(next: 'request' | 'close' | 'tunnel'): void;
}

/** What the routing reads of an answer. */
type Outcome = { readonly status: number | undefined; readonly headers: object };

const IDEMPOTENT = new Set(['GET', 'HEAD', 'OPTIONS', 'PUT', 'DELETE']);
const EVENT_STREAM = /^text\/event-stream\s*(?:;|$)/i;
/** This much of a body is remembered while it streams, so that the request can go to another instance. */
const REPLAY_BYTES_MAX = 1024 * 1024;
const CHUNKED = 'Transfer-Encoding: chunked\r\n';

const upgradeLines = ({ fields }: Head): string => `Connection: Upgrade\r\nUpgrade: ${fields['upgrade']}\r\n`;

const linesInLane = ({ fields, lines }: Head, lane: string): string =>
  `${lines.replaceAll(/(?<=^|\r\n)baggage: [^\r\n]*\r\n/gi, '')}${BAGGAGE}: ${baggageWithLane(fields[BAGGAGE], lane)}\r\n`;

/** One request and its answer, whose bodies stream. The answer is held back while the route may still choose another instance. */
class Exchange implements LinkUser {
  isRequestOver = false;
  readonly #program: Program;
  readonly #head: Head;
  readonly #lane: string | undefined;
  #state: 'queued' | 'asking' | 'relaying' | 'done' = 'queued';
  #keepsAlive: boolean;
  #link: Link | undefined;
  /** The request as it is sent. It begins with the head for as long as the request can be sent again. */
  #request: Buffer[];
  #requestBytes = 0;
  #sentCount = 0;
  #wasRepeated = false;
  #attempt: { resolve(outcome: Outcome | Promise<Outcome>): void; reject(error: Error): void } | undefined;
  #answer: Head | undefined;
  #output: Buffer[] = [];
  #isAnswerChunked = false;
  #isAnswerOver = false;
  /** Whether the instance has sent more than its answer, or may do so, so that its connection cannot be used again. */
  #hasSurplus = false;
  #watch: { readonly over: AbortController; readonly replaced: Promise<void> } | undefined;

  constructor(program: Program, head: Head) {
    const { fields, isChunked, isUpgrade, keepsAlive, method, url } = head;
    const named = laneInBaggage(fields[BAGGAGE]);
    const lane = (this.#lane = program.route.lane ?? named);
    const lines = lane === undefined || lane === named ? head.lines : linesInLane(head, lane);
    this.#program = program;
    this.#head = head;
    this.#keepsAlive = keepsAlive && !isUpgrade;
    // `Host` stays as the program has sent it, so that a redirect leads back through the listener.
    let added = fields['host'] === undefined ? 'Host: 127.0.0.1\r\n' : '';
    if (isChunked) added += CHUNKED;
    // Many small servers require a length.
    else if (method[0] === 'P' && fields['content-length'] === undefined) added += 'Content-Length: 0\r\n';
    if (isUpgrade) added += upgradeLines(head);
    this.#request = [bytesOf(`${method} ${url} HTTP/1.1\r\n${lines}${added}\r\n`)];
  }

  async run(): Promise<void> {
    const { client, gone, route } = this.#program;
    this.#state = 'asking';
    if (this.#head.fields['expect'] !== undefined && !this.#head.isHttp10)
      client.write('HTTP/1.1 100 Continue\r\n\r\n');
    this.sendRequest();
    try {
      await route.call(gone, (target) => this.#send(target), this.#lane);
      if (this.#lane !== undefined && this.#answer!.status >= 500) route.onLaneFailure?.();
      // An event stream has no end, and its client reconnects. Any other answer would be lost, so it may finish.
      if (this.#watch && EVENT_STREAM.test(this.#answer!.fields['content-type'] ?? '')) this.#endIfReplaced();
    } catch (error) {
      this.#dropLink();
      if (this.#lane !== undefined) route.onLaneFailure?.();
      if (gone.aborted) return;
      route.onFailure(error);
      // An EventSource reconnects after a broken connection, but gives up for good after a status of 502 or 503.
      if (this.#wantsEvents) return void client.destroy();
      this.#answerWith(error);
    }
    if (gone.aborted) return;
    this.#state = 'relaying';
    this.sendRequest();
  }

  addToRequest(chunk: Buffer): void {
    this.#requestBytes += chunk.length;
    if (this.#head.isChunked) this.#request.push(...asChunk(chunk));
    else this.#request.push(chunk);
  }

  endRequest(): void {
    this.isRequestOver = true;
    if (this.#head.isChunked) this.#request.push(LAST_CHUNK);
  }

  /** Writes what has arrived of the request. Little is read before an instance has accepted, so a refused connection can be retried. */
  sendRequest(): void {
    const [link, { client }] = [this.#link, this.#program];
    if (link !== undefined && this.#sentCount < this.#request.length) {
      link.socket.write(joined(this.#request.slice(this.#sentCount)));
      this.#sentCount = this.#request.length;
    }
    if (this.#state === 'relaying' || (link !== undefined && !this.#canReplay))
      [this.#request, this.#sentCount] = [[], 0];
    const isUndecided = this.#state === 'asking' && (link === undefined || this.#answer !== undefined);
    // Without an instance, the rest of the body is dropped, because the program may read its answer only when it has sent it all.
    const isFull = isUndecided || link?.socket.writableNeedDrain === true;
    if (!this.isRequestOver) client[isFull ? 'pause' : 'resume']();
    this.#relay();
  }

  resumeAnswer(): void {
    this.#link?.socket.resume();
  }

  abandon(): void {
    this.#state = 'done';
    this.#dropLink();
  }

  onHead(answer: Head): boolean {
    if ((this.#hasSurplus ||= this.#answer !== undefined)) return false;
    const { fields, isUpgrade, lines, status, statusText } = answer;
    const hasBody = this.#head.method !== 'HEAD' && !isUpgrade && status !== 204 && status !== 304;
    const hasNoLength = hasBody && fields['content-length'] === undefined;
    this.#answer = answer;
    // Many servers send whatever body their application has made, even where HTTP allows none.
    this.#hasSurplus = !hasBody && (answer.isChunked || Number(fields['content-length']) > 0);
    this.#isAnswerChunked = hasNoLength && !this.#head.isHttp10;
    if (hasNoLength && this.#head.isHttp10) this.#keepsAlive = false;
    const framing = isUpgrade ? upgradeLines(answer) : this.#connectionLine + (this.#isAnswerChunked ? CHUNKED : '');
    this.#output = [bytesOf(`HTTP/1.1 ${status} ${statusText}\r\n${lines}${framing}\r\n`)];
    if (isUpgrade && !this.#head.isUpgrade)
      this.#attempt!.reject(new Error('the instance has switched protocols unasked'));
    // The routing repeats a request after a status of 421, so it must not see one if the body is gone.
    this.#attempt!.resolve({ status: status === 421 && !this.#canReplay ? undefined : status, headers: fields });
    // The body must not outgrow what can be sent again while the route decides.
    if (status === 421 && !this.isRequestOver) this.#program.client.pause();
    return hasBody;
  }

  onBody(chunk: Buffer): void {
    if (this.#isAnswerChunked) this.#output.push(...asChunk(chunk));
    else this.#output.push(chunk);
  }

  onEnd(): void {
    if (this.#isAnswerChunked && !this.#isAnswerOver) this.#output.push(LAST_CHUNK);
    this.#isAnswerOver = true;
  }

  onRead(): void {
    this.#relay();
  }

  onDrain(): void {
    this.sendRequest();
  }

  onClose(error: Error): void {
    const wasKept = this.#link!.answerCount > 0;
    const { target } = this.#link!;
    this.#link = undefined;
    if (this.#answer !== undefined) return this.sendRequest();
    // A server may close a kept connection just as it is used again. The request itself may be the cause, so it is repeated only once.
    if (!wasKept || !IDEMPOTENT.has(this.#head.method) || !this.#canReplay) return this.#attempt!.reject(error);
    this.#wasRepeated = true;
    this.#attempt!.resolve(this.#send(target));
  }

  get #canReplay(): boolean {
    return this.#requestBytes <= REPLAY_BYTES_MAX;
  }

  get #wantsEvents(): boolean {
    return this.#head.method === 'GET' && EVENT_STREAM.test(this.#head.fields['accept'] ?? '');
  }

  get #connectionLine(): string {
    return !this.#keepsAlive ? 'Connection: close\r\n' : this.#head.isHttp10 ? 'Connection: keep-alive\r\n' : '';
  }

  #send(target: Target): Promise<Outcome> {
    const { links, route } = this.#program;
    const { isUpgrade, method } = this.#head;
    this.#dropLink();
    [this.#answer, this.#isAnswerOver, this.#hasSurplus, this.#sentCount] = [undefined, false, false, 0];
    // A kept connection is safe only for a request that can be repeated on a new one.
    const mayRepeat = IDEMPOTENT.has(method) && this.isRequestOver;
    this.#link = links.take(target, this.#wasRepeated ? 'new' : mayRepeat ? 'any' : 'proven');
    this.#link.user = this;
    // The watch begins before the answer, because the headers of a stream may wait for its first event.
    if (route.untilReplaced !== undefined && method === 'GET' && !isUpgrade) {
      const over = new AbortController();
      this.#watch = { over, replaced: route.untilReplaced(over.signal) };
      if (this.#wantsEvents) this.#endIfReplaced();
    }
    return new Promise((resolve, reject) => {
      this.#attempt = { resolve, reject };
      this.sendRequest();
    });
  }

  #answerWith(error: unknown): void {
    const text = Buffer.from(`corral run: ${messageOf(error)}\n`);
    const status = error instanceof NoInstanceError ? '503 Service Unavailable' : '502 Bad Gateway';
    const lines = `Content-Type: text/plain; charset=utf-8\r\nContent-Length: ${text.length}\r\n${this.#connectionLine}`;
    this.#output = [bytesOf(`HTTP/1.1 ${status}\r\n${lines}\r\n`), ...(this.#head.method === 'HEAD' ? [] : [text])];
    [this.#answer, this.#isAnswerOver] = [undefined, true];
  }

  #endIfReplaced(): void {
    const { over, replaced } = this.#watch!;
    void replaced.then(() => over.signal.aborted || this.#program.client.destroy());
  }

  #takeLink(): Link | undefined {
    const link = this.#link;
    this.#watch?.over.abort();
    this.#link = undefined;
    if (link !== undefined) link.user = undefined;
    return link;
  }

  #dropLink(): void {
    this.#takeLink()?.socket.destroy();
  }

  /** Writes what there is of the answer, and ends the exchange when both messages are over. */
  #relay(): void {
    if (this.#state !== 'relaying') return;
    const [{ client, links }, link, answer] = [this.#program, this.#link, this.#answer];
    const isUploading = link !== undefined && (!this.isRequestOver || link.socket.writableLength > 0);
    // An instance may accept a request before it has read the body. The end of its answer waits, or the program would see a cut upload succeed.
    if (this.#isAnswerOver && isUploading && (answer!.status < 300 || answer!.status === 303)) {
      if (this.isRequestOver) link.socket.write('', () => this.#relay());
      return;
    }
    if (this.#output.length > 0 && !client.write(joined(this.#output.splice(0)))) link?.socket.pause();
    if (answer?.isUpgrade === true && link !== undefined) {
      this.#finish('tunnel');
      return tunnel(client, this.#takeLink()!.socket, link.target, this.#program);
    }
    if (!this.#isAnswerOver) {
      // An answer that breaks off must not look complete. Where a close would end it, only a reset shows that.
      if (link === undefined && this.#head.isHttp10) client.resetAndDestroy();
      else if (link === undefined) client.destroySoon();
      return;
    }
    if (link?.isClean === true && answer!.keepsAlive && !isUploading && !this.#hasSurplus)
      links.giveBack(this.#takeLink()!);
    this.#dropLink();
    if (this.isRequestOver) this.#finish(this.#keepsAlive ? 'request' : 'close');
    else client.resume();
  }

  #finish(next: Parameters<Program['onDone']>[0]): void {
    this.#state = 'done';
    this.#program.onDone(next);
  }
}
