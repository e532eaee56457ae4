import { expect, it } from '@jest/globals';
import { ownValueOf, parseAutoConf, withAssignments } from './auto-conf.js';
import { assignmentsFor, type Intent, listensOn } from './settings.js';

const STANDBYS = { synchronousCount: 1, acknowledging: ['db-2'] };

function applied(text: string, intent: Partial<Intent>, settings = {}): string {
  const facts = { version: 15, port: 5432, settings, present: parseAutoConf(text) };
  return withAssignments(text, assignmentsFor({ role: 'primary', standbys: STANDBYS, ...intent }, facts));
}

it.each(["it's", 'a\\b', "''", '', '# no comment'])('reads back the value %j', (value) => {
  expect(parseAutoConf(withAssignments('', { name: value })).get('name')).toBe(value);
});

it("keeps an administrator's lines, and replaces its own in any spelling", () => {
  const text = applied("# note\nwork_mem = 8MB\nPort 1\nSYNCHRONOUS_STANDBY_NAMES='*'\n", {});
  expect(text).toContain('# note\nwork_mem = 8MB\n');
  expect(text).not.toMatch(/Port 1|'\*'/);
  expect(parseAutoConf(text).get('synchronous_standby_names')).toBe('ANY 1 ("db-2")');
});

it('does not rewrite a file that ALTER SYSTEM has only reordered', () => {
  const reordered = `${applied('', {}).trimEnd().split('\n').reverse().join('\n')}\n`;
  expect(applied(reordered, {})).toBe(reordered);
});

it('leaves the synchronous standbys of an adopted primary alone', () => {
  const text = applied("synchronous_standby_names = 'old'\n", { standbys: undefined });
  expect(parseAutoConf(text).get('synchronous_standby_names')).toBe('old');
});

it.each([
  ["archive_command = 'push ''%p'''\n", "push '%p'"],
  ["archive_command = ''\n", ''],
  ['', undefined],
])('suspends the archive until the primary is announced, and brings back %j', (original, value) => {
  const standby = applied(applied(original, { role: 'standby' }), { role: 'standby' });
  expect(parseAutoConf(standby).get('archive_command')).toBe('');
  expect(ownValueOf(parseAutoConf(standby), 'archive_command')).toBe(value);
  expect(parseAutoConf(applied(standby, { role: 'promoted' })).get('archive_command')).toBe('');
  const primary = applied(standby, { role: 'primary' });
  expect(parseAutoConf(primary).get('archive_command')).toBe(value);
  expect(primary).not.toContain('corral.');
});

it('keeps a command that was set on a standby for its time as a primary', () => {
  const altered = withAssignments(applied("archive_command = 'old'\n", { role: 'standby' }), {
    archive_command: 'new',
  });
  const standby = applied(altered, { role: 'standby' });
  expect(parseAutoConf(standby).get('archive_command')).toBe('');
  expect(parseAutoConf(applied(standby, {})).get('archive_command')).toBe('new');
});

it('lets a standby read the archive only while it has to', () => {
  const settings = { restore_command: 'get' };
  const restoring = (readsArchive: boolean) => parseAutoConf(applied('', { role: 'standby', readsArchive }, settings));
  expect(restoring(true).get('restore_command')).toBe('get');
  expect(restoring(false).get('restore_command')).toBe('');
});

it.each([
  ['*', '10.0.0.1', true],
  ['localhost, 10.0.0.1', '10.0.0.1', true],
  ['localhost', '127.0.0.1', true],
  ['localhost', '127.0.0.2', false],
  ['0.0.0.0', '::1', false],
])('knows whether %j covers %s', (addresses, host, isCovered) => {
  expect(listensOn(addresses, host)).toBe(isCovered);
});
