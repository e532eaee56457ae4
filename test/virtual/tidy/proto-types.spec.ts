import { expect, it } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { inRoot } from './repository.js';

it('the generated types of the gRPC messages match the .proto files', () => {
  const commandLine = [inRoot('config/tooling/proto-types.js'), '--check'];
  const { status, stderr } = spawnSync(process.execPath, commandLine, { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});
