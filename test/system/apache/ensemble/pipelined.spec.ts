/** Clients send requests without waiting for answers. At every member each request gets its own answer, in order. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, expect, it } from '@jest/globals';
import { needsKazoo, PYTHON } from '../../../ecosystem/programs/foreign/support/tools.js';
import { type ServerKind, ProcessEnsemble } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

const PORTS = { first: 22_500, last: 22_699 };
const PROGRAM = join(repositoryRoot(), 'test/system/apache/ensemble/pipelined.py');
const CLIENTS_PER_MEMBER = 3;

describeWith('requests sent without waiting for answers', [needsApache, needsCorral, needsKazoo], () => {
  let ensemble: ProcessEnsemble | undefined;

  afterEach(async () => {
    await ensemble?.stop();
  });

  /** The member with the largest number leads. */
  it.each<[string, ServerKind[]]>([
    ['three Corral members', ['corral', 'corral', 'corral']],
    ['Apache and Corral followers of a Corral leader', ['apache', 'corral', 'corral']],
    ['Apache and Corral followers of an Apache leader', ['apache', 'corral', 'apache']],
  ])('are answered in order by %s', async (_title, kinds) => {
    ensemble = await ProcessEnsemble.start({ kinds, ports: PORTS });
    const runs = ensemble.clientPorts.flatMap((port) =>
      Array.from({ length: CLIENTS_PER_MEMBER }, async (_, client) => {
        const path = `/pipelined-${port}-${client}`;
        const run = promisify(execFile)(PYTHON, [PROGRAM, `127.0.0.1:${port}`, path]);
        return run.then(
          ({ stdout }) => stdout.trim(),
          ({ stderr }: { stderr: string }) => `${path}: ${stderr.trim()}`,
        );
      }),
    );
    expect(await Promise.all(runs)).toEqual(runs.map(() => 'all answered'));
  });
});
