import { expect, it } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { inRoot } from './repository.js';

it('the generated types of the platform client match the OpenAPI document', () => {
  const commandLine = [inRoot('config/tooling/openapi-types.js'), '--check'];
  const { status, stderr } = spawnSync(process.execPath, commandLine, { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
}, 120_000);
