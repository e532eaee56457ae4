import { FailoverProxy } from '@corral/agent';
import { encodeRecord } from '@corral/primitives';
import { FileCopy } from '@corral/recipes/internal';
import { afterEach, expect, it, jest } from '@jest/globals';
import { hostOf } from '../../host/system-host.js';
import { runProxy } from './run-proxy.js';

afterEach(() => void jest.useRealTimers().restoreAllMocks());

it('routes by its local copy after 3 s while Corral is silent', async () => {
  jest.useFakeTimers();
  const active = { id: 'a', address: '127.0.0.1:5432' };
  const update = jest.fn();
  jest.spyOn(FailoverProxy, 'start').mockResolvedValue({ update, close: jest.fn() } as never);
  jest.spyOn(FileCopy.prototype, 'read').mockResolvedValue(Buffer.from(encodeRecord({ active })));
  let stop = (): void => undefined;
  const commandHost = {
    ...hostOf({}),
    writeError: jest.fn(),
    transport: { connect: () => ({ close: jest.fn(), destroy: jest.fn() }) },
    processes: { onSignals: (_: unknown, handle: () => void) => ((stop = handle), jest.fn()) },
  } as never;
  const flags = { listen: '127.0.0.1:6432', hold: 1, maxConnections: 1, localCopy: 'copy', server: 'silent:2181' };
  const ended = runProxy('db', { ...flags, commandHost });
  await jest.advanceTimersByTimeAsync(2999);
  expect(update).not.toHaveBeenCalled();
  await jest.advanceTimersByTimeAsync(1);
  expect(update).toHaveBeenCalledWith(expect.objectContaining({ active }));
  await jest.advanceTimersByTimeAsync(20_000);
  expect(update).toHaveBeenCalledTimes(1);
  stop();
  await Promise.all([ended, jest.advanceTimersByTimeAsync(20_000)]);
});
