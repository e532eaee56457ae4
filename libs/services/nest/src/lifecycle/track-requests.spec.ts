import { expect, it, jest } from '@jest/globals';
import { type MessageHandler, type Server, ServerTCP, TcpContext } from '@nestjs/microservices';
import { PassThrough } from 'node:stream';
import { concat, NEVER, type Observable, of, throwError, Subject } from 'rxjs';
import { InProgress } from '@corral/sdk/internal';
import { trackMessages } from './track-requests.js';

const grpcStream = Object.assign(new PassThrough(), { sendMetadata: () => undefined });

it.each<[string, Observable<unknown>, unknown, number]>([
  ['a handler that has not answered is no stream', NEVER, {}, 0],
  ['a handler that goes on after its first value is a stream', concat(of(1), NEVER), {}, 1],
  ['a streaming gRPC method is a stream before its first value', NEVER, grpcStream, 1],
])('%s', async (_name, result, call, streamCount) => {
  let tracked!: MessageHandler;
  const server = { addHandler: (_pattern: unknown, handler: MessageHandler) => void (tracked = handler) } as Server;
  const messages = new InProgress();
  trackMessages(server, messages);
  server.addHandler('prices', async () => result);
  ((await tracked({}, call)) as Observable<unknown>).subscribe();
  expect([messages.releaseStreams(), messages.size]).toEqual([streamCount, 1 - streamCount]);
});

it.each<[string[], unknown, Observable<unknown>]>([
  [['served'], 'prices', of(1)],
  [['failed'], 'prices', throwError(() => ({ status: 'error', message: 'Internal server error' }))],
  [['refused'], 'prices', throwError(() => ({ status: 'error', message: 'not found' }))],
  [['failed'], 'prices', throwError(() => ({ status: 503, message: 'no database' }))],
  [['failed'], 'prices', throwError(() => new TypeError('from a filter'))],
  [['refused'], { service: 'Prices', rpc: 'Get' }, throwError(() => ({ code: 16 }))],
  [[], { service: 'Health', rpc: 'Check' }, of(1)],
])('counts %j for a message to %j', async (expected, pattern, result) => {
  let tracked!: MessageHandler;
  const server = { addHandler: (_pattern: unknown, handler: MessageHandler) => void (tracked = handler) } as Server;
  const outcomes: string[] = [];
  trackMessages(server, new InProgress(), { countRequest: (outcome, count) => count && outcomes.push(outcome) });
  server.addHandler(pattern, async () => result);
  ((await tracked({})) as Observable<unknown>).subscribe({ error: () => undefined });
  expect(outcomes).toEqual(expected);
});

it('counts a message that hangs as hanging, once, and a stream that has answered as served', async () => {
  jest.useFakeTimers();
  const [outcomes, handlers] = [[] as unknown[], [] as (() => Promise<unknown>)[]];
  const server = { addHandler: (_pattern: unknown, handler: never) => handlers.push(handler) };
  trackMessages(server as never, new InProgress(), {
    countRequest: (each, count, route, ms) => count && outcomes.push(ms === Infinity ? `${route} hangs` : each),
  });
  const prices = new Subject<number>();
  let answer = (): void => undefined;
  server.addHandler('hangs', (() => new Promise<void>((resolve) => (answer = resolve))) as never);
  server.addHandler('streams', (() => prices) as never);
  const hanging = handlers[0]!();
  ((await handlers[1]!()) as Subject<number>).subscribe();
  prices.next(1);
  jest.advanceTimersByTime(15_000);
  jest.useRealTimers();
  expect(outcomes).toEqual(['message hangs hangs']);
  answer();
  await hanging;
  prices.complete();
  expect(outcomes).toEqual(['message hangs hangs', 'served']);
});

it.each([true, false])(
  'counts a long event by its outcome, if its handler is declared for events: %s',
  async (isEvent) => {
    jest.useFakeTimers();
    const [outcomes, server] = [[] as unknown[], new ServerTCP({})];
    trackMessages(server as never, new InProgress(), { countRequest: (each, count) => count && outcomes.push(each) });
    server.addHandler('report', () => new Promise((resolve) => setTimeout(resolve, 12_000)), isEvent);
    const working = server.handleEvent('report', { pattern: 'report', data: {} }, new TcpContext([] as never));
    await jest.advanceTimersByTimeAsync(12_000);
    jest.useRealTimers();
    await working;
    expect(outcomes).toEqual(['served']);
  },
);
