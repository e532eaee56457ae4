import type { ChannelListener } from '@corral/client';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { YieldingTransport } from './yielding-transport.js';

let nowMs = 0;
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

beforeEach(() => void jest.spyOn(performance, 'now').mockImplementation(() => nowMs));
afterEach(() => void jest.restoreAllMocks());

/** A connection to the ensemble, whose chunks each take `costMs` to process. */
function stage(costMs: number) {
  const backlog = { turns: 0 };
  const start = { backlog, isLoading: () => true };
  const events: string[] = [];
  let socket!: ChannelListener;
  const connect = (_address: unknown, listener: ChannelListener) => {
    socket = listener;
    return { write: () => true, end: () => undefined, destroy: () => undefined };
  };
  const channel = new YieldingTransport({ connect }, start, HostClock.system).connect(
    { host: '127.0.0.1', port: 1 },
    {
      onOpened: () => undefined,
      onDrained: () => undefined,
      onClosed: () => events.push('closed'),
      onBytes: (chunk) => {
        events.push(chunk.toString());
        nowMs += costMs;
      },
    },
  );
  const receive = (text: string): void => socket.onBytes(Buffer.from(text));
  const pass = async (ms: number): Promise<void> => {
    nowMs += ms;
    for (let count = 0; count < 3; count += 1) await turn();
  };
  /** Connections begin to wait, one chunk is processed, and the next one arrives. */
  const fallBehind = async (): Promise<void> => {
    backlog.turns = 1;
    receive('first');
    await pass(0);
    receive('held');
  };
  return { backlog, channel, events, fallBehind, pass, receive, socket, start };
}

it('passes replies on at once while no connection waits', () => {
  const { events, receive } = stage(50);
  receive('a');
  receive('b');
  expect(events).toEqual(['a', 'b']);
});

it.each([
  [50, 150],
  [5_000, 400],
])('after replies that took %d ms, gives waiting connections %d ms', async (costMs, holdMs) => {
  const { events, fallBehind, pass } = stage(costMs);
  await fallBehind();
  await pass(holdMs - 1);
  expect(events).toEqual(['first']);
  await pass(1);
  expect(events).toEqual(['first', 'held']);
});

it('releases replies in order as soon as all connections are accepted', async () => {
  const { backlog, events, fallBehind, pass, receive } = stage(50);
  await fallBehind();
  backlog.turns = 0;
  receive('later');
  await pass(0);
  expect(events).toEqual(['first', 'held', 'later']);
});

it('holds nothing back once the load has ended, although connections still wait', async () => {
  const { events, fallBehind, pass, receive, start } = stage(50);
  await fallBehind();
  start.isLoading = () => false;
  await pass(0);
  receive('later');
  expect(events).toEqual(['first', 'held', 'later']);
});

it('delivers held replies before the end of the connection, and none after it was destroyed', async () => {
  const [closed, destroyed] = [stage(50), stage(50)];
  await closed.fallBehind();
  closed.socket.onClosed(undefined);
  await destroyed.fallBehind();
  destroyed.channel.destroy();
  await destroyed.pass(1_000);
  expect([closed.events, destroyed.events]).toEqual([['first', 'held', 'closed'], ['first']]);
});
