import { afterAll, expect, it } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BASH_SCRIPT } from '../commands/tools/complete.js';

const directory = mkdtempSync(join(tmpdir(), 'corral-completion-'));
const hasBash = spawnSync('bash', ['--version']).status === 0;

afterAll(() => rmSync(directory, { recursive: true }));

/** What bash would offer, where `corral complete` answers so. The first line is what it was asked. */
function offered(line: string, answer: string): string[] {
  const corral = join(directory, 'corral');
  writeFileSync(corral, `#!/bin/sh\nprintf '<%s>' "$@" > "${directory}/asked"\nprintf '${answer}'\n`);
  chmodSync(corral, 0o755);
  const script = `compopt() { printf '%s ' "$@"; }
${BASH_SCRIPT}
_corral; printf '\\n%s' "\${COMPREPLY[@]}"; printf '\\n'; cat "${directory}/asked"`;
  const env = { PATH: `${directory}:${process.env['PATH'] ?? ''}`, COMP_LINE: line, COMP_POINT: String(line.length) };
  return spawnSync('bash', ['--norc', '-c', script], { env, encoding: 'utf8' }).stdout.split('\n');
}

// eslint-disable-next-line no-restricted-syntax -- `npm test` may need nothing but Node.js.
(hasBash ? it : it.skip)('bash offers what the command answers', () => {
  expect(offered('corral ser', 'service\\tshow\\nserve\\trun\\n:4\\n')).toEqual([
    '+o default ',
    'service',
    'serve',
    '<complete><--><ser>',
  ]);
  expect(offered('corral get ', '/a b\\n/c\\n:6\\n')).toEqual([
    '-o nospace +o default ',
    '/a b',
    '/c',
    '<complete><--><get><>',
  ]);
  // For bash, a word begins behind the colon.
  expect(offered('corral get /a:b', '/a:bc\\n:4\\n')[1]).toBe('bc');
  expect(offered('corral serve zo', ':0\\n')).toEqual(['', '', '<complete><--><serve><zo>']);
});
