/** A copy of a running host on another machine. Each test leaves the cluster whole. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, needsCorral, type Requirement } from '../../../harness/requirements.js';
import { TestProcess } from '../../../harness/test-process.js';
import { until } from '../../../harness/until.js';

const HOSTS = ['127.0.0.11', '127.0.0.12', '127.0.0.13'];
const CLONED = '127.0.0.13';
const STEP_MS_MAX = 120_000;
const needsLinux: Requirement = () => (process.platform === 'linux' ? undefined : 'it requires all of 127.0.0.0/8');

const started: TestProcess[] = [];
let home: string;
let original: TestProcess;

function start(line: string, env: NodeJS.ProcessEnv = {}): TestProcess {
  const args = [join(repositoryRoot(), 'apps/cli/bin/corral.js'), ...line.split(' ')];
  started.push(new TestProcess(process.execPath, args, { cwd: home, env: { HOME: home, ...env }, stdio: 'pipe' }));
  return started.at(-1)!;
}

async function corral(line: string): Promise<string> {
  const command = start(line);
  return `${(await command.ended()).code} ${command.output}`;
}

function startClone(env: NodeJS.ProcessEnv = {}): TestProcess {
  rmSync(join(home, 'clone'), { recursive: true, force: true });
  const filter = (path: string): boolean => !path.endsWith('/data');
  cpSync(join(home, 'shop/hosts', CLONED), join(home, 'clone'), { recursive: true, filter });
  const preload = join(repositoryRoot(), 'test/dist/system/chaos/hosts/other-machine.js');
  return start('serve clone', { NODE_OPTIONS: `--import ${preload}`, CLONE_OF: CLONED, ...env });
}

const untilPrinted = (line: string, pattern: RegExp): Promise<string> =>
  until(
    `${line} prints ${pattern}`,
    () => corral(line),
    (text) => pattern.test(text),
    60_000,
  );
const untilWhole = (): Promise<string> => untilPrinted('cluster status shop', /^0 /);

describeWith('a clone of a host', [needsCorral, needsLinux], () => {
  const step = (title: string, run: () => Promise<void>): void => it(title, run, STEP_MS_MAX);

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'corral-clone-'));
    await corral(`cluster init shop --hosts ${HOSTS.join()}`);
    original = HOSTS.map((host) => start(`serve shop/hosts/${host}`)).at(-1)!;
    await untilWhole();
  }, STEP_MS_MAX);

  afterAll(async () => {
    await Promise.all(started.map((each) => each.kill()));
    rmSync(home, { recursive: true });
  });

  step('does not start beside its original', async () => {
    const clone = startClone();
    expect([(await clone.ended(30_000)).code, clone.output]).toEqual([1, expect.stringContaining('already runs')]);
  });

  step('stops when its original returns, which starts at once after a crash', async () => {
    await original.kill();
    const clone = startClone();
    await clone.untilOutput(/admin pages/);
    original = start(`serve shop/hosts/${CLONED}`);
    expect([(await clone.ended(60_000)).code, clone.output]).toEqual([1, expect.stringContaining('already runs')]);
    await untilWhole();
  });

  step('is reported by the other hosts if it takes the name for its own', async () => {
    const clone = startClone({ CLONE_OWNS_NAME: 'true' });
    await untilPrinted(`doctor shop/hosts/${CLONED}`, /^1 [^]*Two processes connect to it as member 3/);
    await untilPrinted('cluster status shop', /Two processes connect to it as member 3/);
    await clone.kill();
    await untilWhole();
    expect(original.end).toBeUndefined();
  });
});
