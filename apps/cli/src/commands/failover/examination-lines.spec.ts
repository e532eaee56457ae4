import type { Finding } from '@corral/agent';
import { expect, it } from '@jest/globals';
import { examinationLines, isObstacle } from './check-database.js';

const KINDS = ['warning', 'change', 'restart', 'unready', 'error'] as const;

const conclusionWith = (kind: Finding['kind']): string | undefined =>
  examinationLines({ isExamined: true, findings: [{ kind, text: '' }] }).at(-1);

it('groups findings by kind, the most serious first, without control characters', () => {
  const findings: Finding[] = [
    { kind: 'warning', text: 'slot \x1b[2J' },
    { kind: 'unready', text: 'pg_hba.conf' },
    { kind: 'warning', text: 'archive' },
  ];
  expect(examinationLines({ isExamined: true, findings }).slice(0, -1)).toEqual([
    ...['A failover would not succeed:', '  - pg_hba.conf', ''],
    ...['Warnings:', '  - slot ?[2J', '  - archive', ''],
  ]);
});

it('reports no obstacle only after an examination that found none', () => {
  expect(KINDS.filter((kind) => isObstacle({ kind, text: '' }))).toEqual(['unready', 'error']);
  expect(KINDS.filter((kind) => conclusionWith(kind)?.includes('no obstacle'))).toEqual([
    'warning',
    'change',
    'restart',
  ]);
  expect(examinationLines({ isExamined: false, findings: [] })).toEqual([expect.stringContaining('cannot examine')]);
});
