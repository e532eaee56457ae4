import { expect, it } from '@jest/globals';
import type { Ack } from '../records/ack.js';
import { EMPTY_RECORD } from '../records/record.js';
import { RejectionTrial } from './release-watcher.js';

it.each([
  ['rejects it', 2, 5, { rejectedBy: 'a' }],
  ['has only rejected the withdrawn release', 2, 4, 'open'],
  ['has run it', 3, 5, 'over'],
  ['has never started', 0, 5, 'over'],
])('judges a restored release by a replica that %s', (_what, release, rejected, verdict) => {
  const record = { ...EMPTY_RECORD, release: 3, changes: [{ name: 'main', kind: 'changed' as const }] };
  const offer = { ...record, release: 5, rollbackOf: 3 };
  const failed = { release: rejected, defaultsRelease: 0, error: 'crash' };
  const replica = { instanceId: 'a', profiles: [], release, defaultsRelease: 0, failed } as unknown as Ack;
  const scope = { namespace: 'shop', application: 'web' };
  expect(new RejectionTrial().step(scope, { record, offer }, new Map([['web', [replica]]]), 0)).toEqual(verdict);
});

it.each([
  ['without-profile', []],
  ['eu.and.prod', ['prod', 'eu']],
])('withdraws a change of the implied profile %s that its replicas reject', (profile, profiles) => {
  const record = { ...EMPTY_RECORD, release: 3, changes: [{ name: 'main', profile, kind: 'changed' as const }] };
  const failed = { release: 3, defaultsRelease: 0, error: 'crash' };
  const replica = { instanceId: 'a', profiles, release: 2, defaultsRelease: 0, failed } as unknown as Ack;
  const scope = { namespace: 'shop', application: 'web' };
  const verdict = new RejectionTrial().step(scope, { record, offer: record }, new Map([['web', [replica]]]), 0);
  expect(verdict).toEqual({ rejectedBy: 'a' });
});
