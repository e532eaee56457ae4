import { afterAll, expect, it } from '@jest/globals';
import { TestEnsemble } from '@corral/client/testing';
import type { PlatformClient } from '@corral/platform-client';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CertificateRenewer } from './certificate-renewer.js';

const LIFETIME_MS = 100_000;
const home = mkdtempSync(join(tmpdir(), 'corral-renewer-'));
afterAll(() => rmSync(home, { recursive: true }));

/** Resolves with the age of the first certificate when the second is issued. */
async function ageAtRenewalMs(wallClockStepMs: number): Promise<number | undefined> {
  const ensemble = new TestEnsemble({}, { memberCount: 1 });
  const host = ensemble.host();
  const issuedAtMs: number[] = [];
  const request = async (method: string) => {
    if (method === 'post') issuedAtMs.push(host.clock.nowMs());
    return { certificate: 'leaf', bundle: 'ca', issuerId: '1', issuedAtMs: 0, expiresAtMs: LIFETIME_MS };
  };
  const platform = { request } as unknown as PlatformClient;
  const directory = join(home, String(wallClockStepMs));
  const renewer = new CertificateRenewer(platform, { clock: host.clock, random: () => 0.5 }, 'shop', directory);
  await renewer.renew();
  host.wallClockOffsetMs += wallClockStepMs;
  void renewer.keepRenewing(new AbortController().signal, { failed: () => undefined, renewed: () => undefined });
  await ensemble.pass(LIFETIME_MS);
  return issuedAtMs[1] && issuedAtMs[1] - issuedAtMs[0]!;
}

it.each([
  ['at half of the lifetime', 0, 50_000],
  ['at half of the lifetime although the wall clock steps back', -3_600_000, 50_000],
  ['at the next check after the machine was suspended', 3_600_000, 10_000],
])('renews %s', async (_title, wallClockStepMs, expectedMs) => {
  expect(await ageAtRenewalMs(wallClockStepMs)).toBe(expectedMs);
});
