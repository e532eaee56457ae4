import { it } from '@jest/globals';
import { until } from '../../../harness/until.js';
import type { RunningProgram } from '../../../harness/index.js';
import { scenario } from '../support/scenario.js';

scenario('a list of hosts', 'host-list/agent', (stage) => {
  it('loses a host that dies or stalls, and has it again when it is back', async () => {
    const untilSeen = (agent: RunningProgram, hosts: string): Promise<unknown> =>
      until(
        hosts,
        () => Promise.resolve(agent.lines.at(-1)),
        (last) => last === hosts,
      );
    const [a, b, c] = ['a', 'b', 'c'].map((host) => stage.start(host)) as [
      RunningProgram,
      RunningProgram,
      RunningProgram,
    ];
    for (const agent of [a, b, c]) await untilSeen(agent, 'a b c');
    b.signal('SIGSTOP');
    await c.stop('SIGKILL');
    await untilSeen(a, 'a');
    b.signal('SIGCONT');
    stage.start('c');
    for (const agent of [a, b]) await untilSeen(agent, 'a b c');
  });
});
