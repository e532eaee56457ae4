import { expect, it } from '@jest/globals';
import { Semaphore } from '@corral/recipes';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';
import { Service } from '../support/service.js';

scenario('a connection throttle', 'mail-indexer/indexer', (stage) => {
  it('spares the mail server, and follows an operator who allows more', async () => {
    await using mailServer = await Service.start({ isBusy: true });
    const mailboxesOf = (at: number): string[] => [`${at}-inbox`, `${at}-sent`, `${at}-archive`];
    const indexers = Array.from({ length: 6 }, (_, at) => stage.start(mailServer.url, ...mailboxesOf(at)));
    const untilConnected = (count: number): Promise<unknown> =>
      until(
        `${count} connections`,
        () => Promise.resolve(mailServer.begun.length),
        (length) => length >= count,
      );
    await untilConnected(2);
    const dying = Number(mailServer.begun[0]?.split('-')[0]);
    await stage.kill(indexers[dying]!);
    await untilConnected(3);
    expect(mailServer.openCountMax).toBe(2);

    await new Semaphore(stage.client, '/mail-servers/1/connections', { permits: 2 }).resize(4);
    await untilConnected(5);
    mailServer.answer();
    await Promise.all(indexers.map((indexer) => indexer.ended()));
    expect(mailServer.openCountMax).toBe(4);
    const others = indexers.flatMap((_, at) => (at === dying ? [] : mailboxesOf(at)));
    expect(mailServer.done.sort()).toEqual(others.sort());
  });
});
