/** Owners, users and mounts, which require root. */
import { beforeAll, beforeEach, expect, it } from '@jest/globals';
import { chmodSync, chownSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { describeWith } from '../../../harness/requirements.js';
import { CORRAL, file, launch, needs, release } from './run-stage.js';

/** Root without its privileges is an ordinary user that can still read the checkout. */
const UNPRIVILEGED = ['setpriv', '--bounding-set=-chown,-dac_override,-fowner', '--clear-groups'];

describeWith('a rendered file', [needs('unshare', '--mount', ...UNPRIVILEGED, 'true')], () => {
  let count = 0;
  let directory: string;
  let path: string;

  beforeAll(() => release('shop/files', { limit: 1 }));
  beforeEach(() => {
    mkdirSync((directory = file(`files-${(count += 1)}`)));
    writeFileSync((path = `${directory}/app.properties`), 'limit=1000000\n');
    chownSync(path, 4321, 4322);
    chmodSync(path, 0o640);
  });

  async function render(before: readonly string[], ...flags: string[]): Promise<string> {
    const corral = [process.execPath, CORRAL, 'run', '--config', 'shop/files', '--once', '--file', path, ...flags];
    const command = launch('env', ...before, ...corral);
    await command.ended();
    return command.output;
  }

  function state(of = path): string {
    const { gid, mode, uid } = statSync(of);
    expect(readdirSync(directory)).toEqual(['app.properties']);
    return `${uid}:${gid} ${(mode & 0o777).toString(8)} ${readFileSync(of, 'utf8').trim()}`;
  }

  it.each([
    [[], '4321:4322 640 limit=1', false],
    [['--file-owner', '12:34', '--file-mode', '604'], '12:34 604 limit=1', false],
    [['--file-owner', ':34', '--in-place'], '4321:34 640 limit=1', true],
  ])('with %j is %s', async (flags, expected, keepsInode) => {
    const { ino } = statSync(path);
    await render([], ...flags);
    expect([state(), statSync(path).ino === ino]).toEqual([expected, keepsInode]);
  });

  it.each(['rw', 'ro'])('is written through a bind mount in a directory that is mounted %s', async (mode) => {
    const source = file(`source-${count}`);
    writeFileSync(source, 'limit=1000000\n', { mode: 0o600 });
    const script = `mount --bind -o ${mode} ${directory} ${directory} && mount --bind ${source} ${path} && exec "$@"`;
    await render(['unshare', '--mount', 'sh', '-c', script, 'sh'], '--validate', 'grep -x limit=1 {}');
    expect(state(source)).toBe('0:0 600 limit=1');
  });

  it('keeps its owner under a user that may only write to it', async () => {
    chownSync(path, 4321, 0);
    chmodSync(path, 0o660);
    await render(UNPRIVILEGED);
    expect(state()).toBe('4321:0 660 limit=1');
  });

  it('is replaced with a warning by a user that may not write to it, unless the owner was asked for', async () => {
    chmodSync(path, 0o664);
    expect(await render(UNPRIVILEGED, '--file-owner', '12')).toContain('--file-owner requires root');
    expect(state()).toBe('4321:4322 664 limit=1000000');
    expect(await render(UNPRIVILEGED)).toContain('failed to keep the owner');
    expect(state()).toBe('0:0 644 limit=1');
  });
});
