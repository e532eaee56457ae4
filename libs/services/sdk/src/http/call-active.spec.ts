import { NoInstanceError } from '@corral/registry';
import { HostClock } from '@corral/timing';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { channel } from 'node:diagnostics_channel';
import { EventEmitter, once } from 'node:events';
import type { Discovery } from '../ports/ports.js';
import { callActive, ServiceRoutes } from './service-routes.js';

const refused = Object.assign(new Error('connect ECONNREFUSED'), { syscall: 'connect' });

/** The group has these actives in turn, and each of them gives its outcome: a status, or an error. */
function call(turns: readonly (readonly [address?: string, outcome?: number | Error])[], body?: unknown) {
  const sent: string[] = [];
  let turn = -1;
  const activeOf = async (group: string) => {
    const address = turns[(turn += 1)]?.[0];
    return address === undefined ? undefined : { id: group, address, token: turn, sinceMs: 0 };
  };
  const options = { services: [], timeoutMs: turns.length === 0 ? 20 : 30_000 };
  const routes = new ServiceRoutes({} as Discovery, options, { holders: { activeOf }, clock: HostClock.system });
  const send = async (url: string): Promise<Response> => {
    const outcome = turns[turn]![1];
    sent.push(url);
    if (outcome instanceof Error) throw outcome;
    return new Response(null, { status: outcome });
  };
  return {
    sent,
    response: routes.call('http://orders.active/add?n=1', { body, send, signal: undefined, timeoutMs: 0 }),
  };
}

describe('a request for the active of a failover group', () => {
  it('waits for an active, and is repeated until one has acted on it', async () => {
    const { response, sent } = call([['a:1', 421], ['a:1', refused], [], ['b:2', 503]]);
    expect((await response).status).toBe(503);
    expect(sent).toEqual(['http://a:1/add?n=1', 'http://a:1/add?n=1', 'http://b:2/add?n=1']);
  });

  it('waits for an active no longer than its routes allow', async () => {
    const routes = { clock: HostClock.system, holders: { activeOf: async () => undefined }, vacantMsMax: 1 };
    const limits = { signal: undefined, timeoutMs: 60_000, isRepeatable: true };
    await expect(callActive(routes, 'orders', async () => 0, limits)).rejects.toThrow(NoInstanceError);
  });

  it('ends when its active is lost, and is not sent again', async () => {
    const holders = {
      activeOf: async () => ({ id: 'a', address: 'a:1', token: 1, sinceMs: 0 }),
      isLost: async () => true,
    };
    const send = jest.fn((_origin: string, signal: AbortSignal) =>
      once(signal, 'abort').then(() => signal.throwIfAborted()),
    );
    const limits = { signal: undefined, timeoutMs: 30_000, isRepeatable: true };
    await expect(callActive({ clock: HostClock.system, holders }, 'orders', send, limits)).rejects.toThrow(
      'a has lost the role',
    );
    expect(send).toHaveBeenCalledTimes(1);
  });

  it('asks a stopping active ever more rarely, and its successor at once', async () => {
    let nowMs = 0;
    const clock = {
      nowMs: () => nowMs,
      sleep: async (ms: number) => void (nowMs += ms),
      setTimeout() {},
      clearTimeout() {},
    };
    const activeOf = async () => ({
      id: 'x',
      sinceMs: 0,
      ...(nowMs < 4000 ? { address: 'a:1', token: 1 } : { address: 'b:2', token: 2 }),
    });
    const sentAtMs: number[] = [];
    const send = async (origin: string) => ({ status: sentAtMs.push(nowMs) && origin === 'http://a:1' ? 421 : 200 });
    const limits = { signal: undefined, timeoutMs: 30_000, isRepeatable: true };
    await callActive({ clock: clock as unknown as HostClock, holders: { activeOf } }, 'orders', send, limits);
    expect(sentAtMs).toEqual([0, 60, 160, 360, 760, 1560, 3160, 4000]);
  });

  it('looks ever more rarely while there is no active, because many calls then wait', async () => {
    let [nowMs, lookCount] = [0, 0];
    const clock = {
      nowMs: () => nowMs,
      sleep: async (ms: number) => void (nowMs += ms),
      setTimeout() {},
      clearTimeout() {},
    };
    const activeOf = async () =>
      ++lookCount && nowMs < 10_000 ? undefined : { id: 'x', sinceMs: 0, address: 'a:1', token: 1 };
    const limits = { signal: undefined, timeoutMs: 30_000, isRepeatable: true };
    await callActive({ clock: clock as unknown as HostClock, holders: { activeOf } }, 'orders', async () => 0, limits);
    expect(lookCount).toBeLessThan(80);
    expect(nowMs).toBeLessThanOrEqual(10_250);
  });

  afterEach(() => void jest.useRealTimers());

  it('reaches the successor of an active whose host has vanished', async () => {
    jest.useFakeTimers();
    let address = 'a:1';
    const activeOf = async () => ({ id: 'x', sinceMs: 0, address, token: Number(address[2]) });
    const send = (origin: string) =>
      new Promise((resolve, destroy) => {
        if (origin === 'http://b:2') return resolve('answer');
        const socket = Object.assign(new EventEmitter(), { connecting: true, destroy });
        channel('net.client.socket').publish({ socket });
        socket.emit('connectionAttempt', 'a', 1);
      });
    const answered = jest.fn();
    const limits = { signal: undefined, timeoutMs: 30_000, isRepeatable: true };
    void callActive({ clock: HostClock.system, holders: { activeOf } }, 'orders', send, limits).then(answered);
    await jest.advanceTimersByTimeAsync(10_000);
    address = 'b:2';
    await jest.advanceTimersByTimeAsync(2000);
    expect(answered).toHaveBeenCalledWith('answer');
  });

  it('is not repeated after a broken connection, or with a stream as its body', async () => {
    await expect(call([['a:1', new Error('socket hang up')]]).response).rejects.toThrow('socket hang up');
    expect((await call([['a:1', 421]], new ReadableStream()).response).status).toBe(421);
  });

  it('fails at its time limit if the group has no active', async () => {
    await expect(call([]).response).rejects.toThrow(NoInstanceError);
  });
});
