import type { HostClock } from '@corral/timing';
import type { Socket } from 'node:net';
import { Exchange, type Program } from './exchange.js';
import { InstanceLinks } from './instance-links.js';
import { readMessages } from './message-reader.js';
import type { Route } from './route.js';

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
