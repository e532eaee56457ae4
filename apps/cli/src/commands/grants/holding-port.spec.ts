import { expect, it } from '@jest/globals';
import { TestEnsemble } from '@corral/client/testing';
import { ensembleHolding } from './holding-port.js';

it('confirms so often that a command outlasts an outage of almost 5 s', async () => {
  const ensemble = new TestEnsemble();
  const client = await ensemble.connect({ sessionTimeoutMs: 10_000 });
  const locks = ensembleHolding(client, { name: 'lock', plural: 'locks', example: 'a', holders: '', waiting: '' });
  const { signal } = new AbortController();
  const hold = await ensemble.result(locks.acquire('a', { signal, timeoutMs: undefined, permits: 1 }));
  const leftAtNextMs: number[] = [];
  while (leftAtNextMs.length < 20) {
    const { heldUntilMs, againInMs } = await ensemble.result(hold!.confirm(signal));
    leftAtNextMs.push(heldUntilMs - ensemble.timers.nowMs() - againInMs);
    await ensemble.pass(againInMs);
  }
  await ensemble.result(client.close());
  // The guard stops the command a tenth of the timeout early.
  expect(Math.min(...leftAtNextMs) - 1000).toBeGreaterThan(4900);
});
