import { expect, it } from '@jest/globals';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';
import { Service } from '../support/service.js';

const SEARCHERS = 3;

scenario('a switch to a new index', 'index-switch/searcher', (stage) => {
  it('happens on all searchers together, though one dies and is replaced', async () => {
    await using loadBalancer = await Service.start();
    const start = () => stage.start('v2', String(SEARCHERS), loadBalancer.url);
    const untilEntered = (count: number): Promise<unknown> =>
      until(
        `${count} searchers`,
        () => stage.client.children('/index/v2'),
        ({ length }) => length === count,
      );
    const dying = start();
    await untilEntered(1);
    const second = start();
    await untilEntered(2);
    await dying.stop('SIGKILL');
    await untilEntered(1);
    await Promise.all([second, start(), start()].map((searcher) => searcher.ended()));

    const together = (event: string): string[] => Array<string>(SEARCHERS).fill(event);
    expect(loadBalancer.begun).toEqual([
      'loaded',
      ...together('loaded'),
      ...together('serving'),
      ...together('cleaned'),
    ]);
  });
});
