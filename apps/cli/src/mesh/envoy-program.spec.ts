import { afterAll, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findEnvoy } from './supervise-sidecar.js';

const directory = mkdtempSync(join(tmpdir(), 'corral-envoy-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** The warnings about a program that prints this version as Envoy does. */
async function warningsFor(version: string): Promise<string[]> {
  const envoy = join(directory, version);
  writeFileSync(envoy, `#!/bin/sh\necho "envoy  version: b2d89e0a/${version}/Clean/RELEASE/BoringSSL"\n`, {
    mode: 0o700,
  });
  const warnings: string[] = [];
  await findEnvoy(envoy, (_level, message) => void warnings.push(message));
  return warnings;
}

it.each(['1.34.0', '1.41.0-dev', '1.100.1', '2.0.0'])('accepts Envoy %s', async (version) => {
  expect(await warningsFor(version)).toEqual([]);
});

it.each(['1.33.9', '1.9.0'])('rejects Envoy %s', async (version) => {
  await expect(warningsFor(version)).rejects.toMatchObject({
    exitCode: 125,
    message: expect.stringMatching(`requires Envoy 1.34 or later, but .* is ${version};`),
  });
});

it('warns if the version is unknown', async () => {
  expect(await warningsFor('custom')).toEqual(['failed to read the version of Envoy']);
});
