import type { Subscriber, SubscriptionSettings } from '@corral/live-config/internal';
import { expect, it } from '@jest/globals';
import { SubscriptionReports } from './subscription-source.js';

it('reports without its declaration to a platform of 0.6.0, and names it again in the next report', () => {
  const abilities = { countsRequests: false, validates: true, declaration: '0123456789abcdef' };
  const status = { running: { release: 2, defaultsRelease: 0 }, remarks: { abilities } };
  const subscriber = { closed: new AbortController().signal, status } as Subscriber;
  const scope = { namespace: 'shop', application: 'cart', profiles: [] };
  const settings = { scope, identity: { instanceId: 'a' } } as unknown as SubscriptionSettings;
  const sent: object[] = [];
  const part = { isReporting: false, report: (report: object) => void sent.push(report) };
  const reports = new SubscriptionReports({} as never, subscriber, settings, part);
  const refusal = 'abilities.declaration does not exist; the fields are countsRequests, countProblem, validates';
  expect(reports.repeatForOlderPlatform(new Error('the ensemble is unreachable'))).toBe(false);
  expect(reports.repeatForOlderPlatform(new Error(refusal))).toBe(true);
  reports.report();
  expect(JSON.parse(JSON.stringify(sent))).toEqual([
    { revision: '2.0', abilities: { countsRequests: false, validates: true } },
    { revision: '2.0', abilities },
  ]);
});
