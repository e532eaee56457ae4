/** A standby that was restored from a backup lacks writes that it has acknowledged, so a failover must not rely on it. */
import { expect, it } from '@jest/globals';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeWith } from '../../harness/requirements.js';
import { Group, inTime, needsPostgres } from './incidents/group.js';
import { run } from './incidents/server.js';

describeWith('the supervision of PostgreSQL', [needsPostgres], () => {
  const group = new Group();

  it.each(['by its agent', 'by hand'])(
    'claims no position for a restored member that is started %s, until it has caught up',
    async (how) => {
      const [a, b] = await group.startPair();
      const backup = join(b.directory, 'backup');
      await run(a.tool('pg_basebackup', '-D', backup, '-N', '-c', 'fast'));
      await group.write();
      b.driver = b.newDriver();
      await group.follow(b);
      await b.driver.close();
      rmSync(b.data, { recursive: true });
      renameSync(backup, b.data);
      if (how === 'by hand') {
        writeFileSync(join(b.data, 'standby.signal'), '');
        await run(b.tool('pg_ctl', 'start', '-D', b.data, '-l', 'by-hand.log', '-o', `-p ${b.port}`));
      }
      b.driver = b.newDriver();
      expect(await b.driver.detach(inTime())).toMatchObject({ hasLostData: true });
      await group.follow(b);
      await group.untilCondition(b, 'it has caught up', ({ unready }) => unready === undefined);
      expect(await b.driver.detach(inTime())).toMatchObject({ hasLostData: false });
    },
  );
});
