import type { Subscriber, SubscriptionSettings } from '@corral/live-config/internal';
import { expect, it } from '@jest/globals';
import { invalidField } from '../contract/problem.js';
import { SubscriptionReports } from './subscription-source.js';

it('reports without the newer fields to a platform of 0.6.0, and has them again in the next report', () => {
  const abilities = { countsRequests: false, validates: true, declaration: '0123456789abcdef' };
  const reason = { error: 'needs a restart to apply PORT', needsRestart: true, waitingKeys: ['PORT'] };
  const failure = { release: 3, defaultsRelease: 0, ...reason };
  const status: object = { running: { release: 2, defaultsRelease: 0 }, failure, remarks: { abilities } };
  const subscriber = { closed: new AbortController().signal, status } as Subscriber;
  const scope = { namespace: 'shop', application: 'cart', profiles: [] };
  const settings = { scope, identity: { instanceId: 'a' } } as unknown as SubscriptionSettings;
  const sent: object[] = [];
  const part = { isReporting: false, report: (report: object) => void sent.push(report) };
  const reports = new SubscriptionReports({} as never, subscriber, settings, part);
  const refusal = invalidField('abilities.declaration', 'does not exist');
  expect(reports.repeatForOlderPlatform(new Error('the ensemble is unreachable'))).toBe(false);
  expect(reports.repeatForOlderPlatform(refusal)).toBe(true);
  reports.report();
  expect(JSON.parse(JSON.stringify(sent))).toEqual([
    { revision: '3.0', running: '2.0', error: reason.error, abilities: { countsRequests: false, validates: true } },
    { revision: '3.0', running: '2.0', ...reason, abilities },
  ]);
});
