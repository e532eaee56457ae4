import { expect, it } from '@jest/globals';
import { ShardGroup } from '@corral/sharding';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';
import { Service } from '../support/service.js';

const MAILBOXES = Array.from({ length: 30 }, (_, number) => `mailbox-${number}`);

scenario('a mail search', 'mail-search/indexer', (stage) => {
  it('indexes every mailbox with one indexer at a time, while one dies and the shards are divided anew', async () => {
    await using mailServer = await Service.start();
    const group = new ShardGroup(stage.client, 'mailboxes');
    await group.create({ shards: 8 });
    const [first] = ['a', 'b', 'c'].map((id) => stage.start(id, mailServer.url, ...MAILBOXES));

    /**
     * Waits until, counted from this call, each mailbox has been indexed by one of these indexers, and each of them has indexed a mailbox.
     */
    const untilIndexedBy = (...ids: string[]): Promise<unknown> => {
      const from = mailServer.begun.length;
      return until(
        `all mailboxes are indexed by ${ids.join(', ')}`,
        () => {
          const visits = mailServer.begun.slice(from).map((path) => path.split('/'));
          const seen = new Set(visits.filter(([, id]) => ids.includes(id!)).flat());
          return Promise.resolve(seen.size);
        },
        (count) => count === MAILBOXES.length + ids.length,
      );
    };
    await untilIndexedBy('a', 'b', 'c');
    await stage.kill(first!);
    await untilIndexedBy('b', 'c');
    for (const shards of [12, 24]) {
      const { hash } = await group.plan({ shards });
      await group.apply(hash);
      await until(
        `${shards} shards are served`,
        () => group.status(),
        ({ movingCount, unserved }) => movingCount + unserved.length === 0,
      );
      await untilIndexedBy('b', 'c');
    }
    expect(mailServer.clashes).toEqual([]);
  });
});
