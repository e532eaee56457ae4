/** The command's bundle loads most imports only when they are used. */
import { expect, it } from '@jest/globals';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { TestProcess } from '../../harness/test-process.js';

const BUNDLE = join(repositoryRoot(), 'apps/cli/dist/bundle/corral.cjs');

/** Runs a command, keeps its process alive for a while, and returns whether Node.js has loaded TLS by then. */
async function hasLoadedTls(lingerMs: number): Promise<boolean> {
  const script = `
    process.argv = ['node', 'corral', 'config', 'list', '--help'];
    require(${JSON.stringify(BUNDLE)});
    process.once('beforeExit', () => setTimeout(() => console.error(process.moduleLoadList.includes('NativeModule tls')), ${lingerMs}));`;
  const command = new TestProcess(process.execPath, ['--eval', script], { stdio: 'pipe' });
  expect((await command.ended()).code).toBe(0);
  return JSON.parse(command.stderr) as boolean;
}

it('a short command does not load what only its other branches need', async () => {
  expect(await hasLoadedTls(0)).toBe(false);
});

it('a command that goes on loads the rest, so that an upgrade cannot take its files away', async () => {
  expect(await hasLoadedTls(2100)).toBe(true);
});
