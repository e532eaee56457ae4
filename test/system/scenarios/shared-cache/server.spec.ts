import { it } from '@jest/globals';
import { until } from '../../../harness/until.js';
import type { RunningProgram } from '../../../harness/index.js';
import { scenario } from '../support/scenario.js';

scenario('a shared cache', 'shared-cache/server', (stage) => {
  it('has the pages of all servers at each, and keeps them when a server dies', async () => {
    const untilPrinted = (server: RunningProgram, line: string): Promise<unknown> =>
      until(
        line,
        () => Promise.resolve(server.lines),
        (lines) => lines.includes(line),
      );
    const first = stage.start('web-1', 'home', 'contact');
    await untilPrinted(first, 'has 2 pages');
    const second = stage.start('web-2', 'home', 'prices');
    await untilPrinted(second, 'starts with 2 pages');
    await untilPrinted(first, 'has 3 pages');
    await second.stop('SIGKILL');
    await untilPrinted(stage.start('web-3'), 'starts with 3 pages');
  });
});
