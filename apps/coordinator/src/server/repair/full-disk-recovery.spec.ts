import { expect, it } from '@jest/globals';
import { silentLogger } from '@corral/primitives';
import { FullDiskRecovery } from './full-disk-recovery.js';

function stage(cause: object) {
  const seen = { hasRoom: false, reopenings: 0, fatal: [] as Error[] };
  const member = {
    failure: new Error('the log failed', { cause }) as Error | undefined,
    reopen: () => {
      seen.reopenings += 1;
      member.failure = undefined;
      return Promise.resolve();
    },
  };
  const recovery = new FullDiskRecovery({
    member,
    hasRoom: () => Promise.resolve(seen.hasRoom),
    fatal: (error) => seen.fatal.push(error),
    logger: silentLogger,
  });
  let nowMs = 0;
  const pass = async (seconds: number) => {
    for (let tick = 0; tick < seconds * 10; tick += 1) {
      recovery.tick((nowMs += 100));
      await recovery.idle();
    }
  };
  return { member, pass, seen };
}

it.each([{ code: 'ENOSPC' }, { code: 28 }])('reopens a member once, when its disk has room after %j', async (cause) => {
  const { pass, seen } = stage(cause);
  await pass(600);
  expect(seen.reopenings).toBe(0);
  seen.hasRoom = true;
  await pass(11);
  expect(seen.reopenings).toBe(1);
  await pass(60);
  expect(seen).toMatchObject({ reopenings: 1, fatal: [] });
});

it('leaves a disk with an I/O error to its operator', async () => {
  const { pass, seen } = stage({ code: 'EIO' });
  seen.hasRoom = true;
  await pass(60);
  expect(seen.reopenings).toBe(0);
});

it('ends the server if the files do not open again', async () => {
  const { member, pass, seen } = stage({ code: 'ENOSPC' });
  const error = new Error('the log is damaged');
  member.reopen = () => Promise.reject(error);
  seen.hasRoom = true;
  await pass(2);
  expect(seen.fatal[0]).toBe(error);
});
