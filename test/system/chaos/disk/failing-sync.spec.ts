/** A sync fails or never returns. The server must acknowledge only what is on disk. */
import { expect, it } from '@jest/globals';
import { setTimeout as delay } from 'node:timers/promises';
import { ErrorCode, getData } from '../client/requests.js';
import { describeWith } from '../../../harness/requirements.js';
import { needsFaultyDisk } from '../faults/faulty-disk.js';
import { eventually } from '../support/eventually.js';
import { needsServer } from '../support/servers.js';
import { reckon, setStage, tellFaultStory } from './fault-story.js';
import { fateOf } from './probe.js';

describeWith('a failing sync', [needsServer, needsFaultyDisk], () => {
  it('is never acknowledged over', async () => {
    await tellFaultStory({ syncs: 'io-error', pathPart: '/log.' });
  });

  it('acknowledges none of the requests that it was to make durable', async () => {
    await tellFaultStory({ syncs: 'io-error-once', pathPart: '/log.' }, { startsIdle: true });
  });

  it('is never acknowledged over when every file fails', async () => {
    await tellFaultStory({ syncs: 'io-error', pathPart: '/data/' });
  });

  it('is reported when only the tree is affected', async () => {
    const { disk, server, reader } = await setStage();
    try {
      disk.set({ syncs: 'io-error-once', pathPart: '/tree.lmdb' });
      await eventually(
        'the server reports it',
        () => /read-only.*tree could not be written/.test(server.log()),
        30_000,
      );
      expect(await fateOf(reader, getData('/known'))).toBe('acknowledged');
    } finally {
      reader.destroy();
      await server.stop('SIGKILL');
      disk.remove();
    }
  });

  it('ends all acknowledgements for good, even when the next sync would succeed', async () => {
    // After a failed fdatasync the kernel may have dropped the pages: a second one that succeeds proves nothing.
    await tellFaultStory({ syncs: 'io-error-once', pathPart: '/log.' });
  });
});

describeWith('a sync that does not return', [needsServer, needsFaultyDisk], () => {
  it('holds acknowledgements back, and nothing else', async () => {
    const { disk, server, reader, writers } = await setStage();
    let last = server;
    try {
      await delay(150);
      disk.set({ syncs: 'freeze', pathPart: '/data/' });
      // Earlier requests may be durable already, however late their answers arrive.
      const sent = writers.map(({ history }) => history.length);
      await delay(1_500);
      expect(await fateOf(reader, getData('/known'), 1_000)).toBe('acknowledged');
      const later = writers.flatMap(({ history }, i) => history.slice(sent[i]));
      expect(later.filter(({ expectedCode, told }) => told !== undefined && expectedCode === ErrorCode.ok)).toEqual([]);
      const answered = writers.map((writer) => writer.answeredCount);

      disk.lift();
      await eventually(
        'acknowledgements go on after the freeze',
        () => writers.every((writer, i) => writer.answeredCount > (answered[i] ?? 0)),
        10_000,
      );
      await server.kill();
      last = await server.restart();
      await reckon(last.clientPort, writers);
    } finally {
      reader.destroy();
      await last.stop('SIGKILL');
      disk.remove();
    }
  });
});
