import { expect, it } from '@jest/globals';
import { ownValueOf, parseAutoConf, withAssignments } from './auto-conf.js';
import { groupAssignments, type GroupValues, groupValuesOf } from './group-values.js';

const released = (text: string, tree: object, own: GroupValues = {}): string =>
  withAssignments(text, groupAssignments(groupValuesOf(tree, 1), parseAutoConf(text), own));

it('quotes values, joins nested names and lists, and removes only what it has set', () => {
  const before = "work_mem = '4MB'\n";
  const text = released(before, { log_line_prefix: "it's \\n", ext: { max: 5 }, DateStyle: ['iso', 'dmy'] });
  expect(text.split('\n')).toEqual(
    expect.arrayContaining(["log_line_prefix = 'it''s \\\\n'", "ext.max = '5'", "datestyle = 'iso, dmy'"]),
  );
  expect(released(text, {})).toBe(before);
});

it("leaves a standby's archiving suspended, and the settings of the agent's file alone", () => {
  const before = "archive_command = ''\ncorral.suspended_archive_command = ''\nwork_mem = '1MB'\n";
  const present = parseAutoConf(released(before, { archive_command: 'cp', work_mem: '2MB' }, { work_mem: '1MB' }));
  expect([present.get('archive_command'), ownValueOf(present, 'archive_command'), present.get('work_mem')]).toEqual([
    '',
    'cp',
    '1MB',
  ]);
});

it.each([
  [{ fsync: false }, 'unsafe'],
  [{ Synchronous_Standby_Names: '' }, 'belongs to the agent'],
  [{ include: 'more.conf' }, 'belongs to the agent'],
  [{ 'work mem': 1 }, 'not the name'],
  [{ work_mem: '1MB\nfsync = off' }, 'one line'],
])('rejects %j', (tree, problem) => {
  expect(() => groupValuesOf(tree, 1)).toThrow(problem);
});
