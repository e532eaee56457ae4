import { expect, it } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { inRoot } from './repository.js';

it('the generated response schemas match the types', () => {
  const commandLine = [inRoot('config/tooling/response-schemas.js'), '--check'];
  const { status, stderr } = spawnSync(process.execPath, commandLine, { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});
