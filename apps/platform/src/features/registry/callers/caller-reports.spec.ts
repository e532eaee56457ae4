import { expect, it } from '@jest/globals';
import { CallerReports, type StoredReport } from './caller-reports.js';

function report(owner: string, id: number, releasedCount: number, service = 'shop'): StoredReport {
  const released = Array.from({ length: releasedCount }, (_, index) => `i${index}`);
  return { owner, service, key: `${owner}/${id}`, sequence: 1, released, untilMs: 0 };
}

it('takes the report of one token when another has filled the memory, and rejects further ones of that', () => {
  const reports = new CallerReports(100);
  for (let id = 0; id < 10; id += 1) reports.add(report('intern', id, 9));
  expect(() => reports.add(report('intern', 10, 0))).toThrow('too many reports of this token');
  reports.add(report('bank', 0, 14));
  expect(reports.of('shop').map(({ key }) => key)).toEqual([
    'bank/0',
    ...[2, 3, 4, 5, 6, 7, 8, 9].map((id) => `intern/${id}`),
  ]);
  expect(() => reports.add(report('intern', 10, 9))).toThrow('too many reports of this token');
});

it('keeps the newest report of a caller, and frees the memory of those that it removes', () => {
  const reports = new CallerReports(10);
  reports.add({ ...report('shop', 0, 9), sequence: 2 });
  reports.add(report('shop', 0, 1));
  expect(reports.of('shop')).toMatchObject([{ sequence: 2 }]);
  reports.removeWhere(() => true);
  reports.add(report('shop', 1, 9, 'cart'));
  expect([reports.of('shop').length, reports.of('cart').length]).toEqual([0, 1]);
});
