import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { repositoryRoot } from '../../harness/repository.js';
import { Surface } from './surface/surface.js';

it('the build has every recorded export, route, field, flag, setting and metric, and each of its own is recorded', () => {
  const program = join(repositoryRoot(), 'test/dist/system/compatibility/snapshots.js');
  const { status, stdout, stderr } = spawnSync(process.execPath, [program], { encoding: 'utf8' });
  expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: '', stderr: '' });
});

it('a name that disappears is reported, and so is one whose owner disappears', () => {
  const recorded = Surface.parse('corral get: --auth --server\nGET /a: 200\n');
  expect(recorded.missingIn(Surface.parse('corral get: --server --new\n'))).toEqual([
    'corral get > --auth',
    'GET /a > 200',
  ]);
});
