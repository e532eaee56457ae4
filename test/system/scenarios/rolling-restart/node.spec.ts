import { expect, it } from '@jest/globals';
import { Group, RollingRestart } from '@corral/recipes';
import { until } from '../../../harness/until.js';
import type { RunningProgram } from '../../../harness/index.js';
import { scenario } from '../support/scenario.js';

const NAMES = ['a', 'b', 'c', 'd'];
/** Four processes start one after the other: on a busy machine each takes seconds. */
const RESTART_MS_MAX = 120_000;

scenario('a rolling restart', 'rolling-restart/node', (stage) => {
  it(
    'restarts every node once, one at a time, though it restarts its own coordinator',
    async () => {
      const nodes = new Group(stage.client, '/cluster/nodes');
      const restart = new RollingRestart(stage.client, '/cluster/restart');
      const running = new Map<string, RunningProgram>();
      const restarts: string[] = [];
      let downCountMax = 0;
      let crash = '';
      const isWorking = (name: string): boolean => running.get(name)?.lines.includes('works') === true;

      /** Restarts a node whenever it ends, as systemd would. */
      const supervise = async (name: string): Promise<void> => {
        for (;;) {
          const node = stage.start(name);
          running.set(name, node);
          await node.ended();
          if (node.exitCode !== 0) {
            // A process without an exit code was killed at the end of the test.
            if (node.exitCode !== undefined) crash = node.output;
            return;
          }
          restarts.push(name);
          downCountMax = Math.max(
            downCountMax,
            1 + NAMES.filter((other) => other !== name && !isWorking(other)).length,
          );
        }
      };
      for (const name of NAMES) void supervise(name);
      await until(
        'all nodes',
        () => nodes.members(),
        ({ size }) => size === NAMES.length && NAMES.every(isWorking),
      );
      await restart.start(nodes);
      await until(
        'the end of the restart',
        () => restart.status(),
        ({ state }) => state !== 'running' || crash !== '',
        RESTART_MS_MAX,
      );
      expect(crash).toBe('');
      expect((await restart.status()).restarted).toEqual(NAMES);
      expect([restarts, downCountMax]).toEqual([NAMES, 1]);
    },
    2 * RESTART_MS_MAX,
  );
});
