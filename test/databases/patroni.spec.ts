import { existsSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { describeWith } from '../harness/requirements.js';
import { postgres } from './harness/databases.js';
import { startPatroni } from './harness/rivals.js';

const program = process.env['CORRAL_PATRONI'] ?? '/usr/bin/patroni';
const needsPatroni = (): string | undefined => (existsSync(program) ? undefined : `${program} is missing`);

describeWith('Patroni', [postgres.whyMissing, needsPatroni], () => {
  it('runs unchanged on three members, and fails over without losing a write', async () => {
    const patroni = await startPatroni({ program, synchronousMode: true });
    try {
      const { writer } = patroni;
      const primary = await patroni.healthy();
      await writer.progress();
      await primary.kill();
      const { port } = await writer.progress((other) => other !== primary.port);
      expect(await writer.missingAt(port)).toEqual([]);
    } finally {
      await patroni.stop();
    }
  });
});
