import { existsSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { describeWith } from '../../harness/requirements.js';
import { production15 } from './harness/databases.js';
import { Patroni } from './harness/patroni.js';

const program = process.env['CORRAL_PATRONI'] ?? '/usr/bin/patroni';
const needsPatroni = (): string | undefined => (existsSync(program) ? undefined : `${program} is missing`);

describeWith('Patroni', [production15.whyMissing, needsPatroni], () => {
  it('runs unchanged on three members, and fails over without losing a write', async () => {
    const patroni = await Patroni.start({ database: production15, hasPaths: false, program, synchronousMode: true });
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
