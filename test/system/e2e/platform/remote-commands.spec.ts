/** The command through platforms with TLS and tokens, as processes. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { TestProcess } from '../../../harness/test-process.js';
import { until } from '../../../harness/until.js';
import { corral, type Environment, outputOf } from './command-in-process.js';
import { ContractStage, CORRAL, tokenOf } from './contract-stage.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';

const stage = new ContractStage();
beforeAll(() => stage.start(), 180_000);
afterAll(() => stage.stop());

const failureOf = async (line: string, environment: Environment): Promise<string> => {
  const { code, stderr, stdout } = await corral(line.split(' '), environment);
  expect(stderr + stdout).not.toContain('secret-of');
  return `${code} ${stderr}`;
};

it('explains an unknown CA and an unreachable platform, and repeats no secret', async () => {
  const { url } = stage.tlsPlatform;
  const ada = stage.as('ada');
  expect(await failureOf(`lock list --url ${url}`, { ...ada, CORRAL_CA_FILE: undefined })).toMatch(/^1 .*--ca-file/);
  expect(await failureOf('lock list --url http://127.0.0.1:1', ada)).toMatch(
    /^1 .*no platform is reachable.*ECONNREFUSED/,
  );
  expect(await failureOf(`lock list --url http://a:${tokenOf('ada')}@127.0.0.1`, ada)).toMatch(/^2 .*credentials/);
  expect(await failureOf(`lock list --token-file ${tokenOf('ada')}`, ada)).toMatch(/^1 .*--token-file/);
  expect(await failureOf('lock list', stage.as('a\nb'))).toMatch(/^2 .*must be one word/);
});

it('the metrics include those of the process', async () => {
  expect((await new HttpApi(stage.platform.url, tokenOf('root')).get('/metrics')).body).toMatch(
    /^process_cpu_seconds_total /m,
  );
});

// This test stops the platform with TLS, so it runs last.
it('a lock, a registration and a watch outlive the platform that they began at', async () => {
  const start = (...commandLine: string[]) =>
    new TestProcess(process.execPath, [CORRAL, ...commandLine], { environment: stage.as('ada'), stdio: 'pipe' });
  const text = (line: string): Promise<string> => outputOf(line.split(' '), stage.as('bob'));
  const lock = start('lock', 'run', 'report', '--', 'sh', '-c', 'echo "fence $CORRAL_FENCE"; read line; exit 7');
  const checked = ['--check-tcp', '--check-interval', '60000'];
  const registration = start('service', 'register', 'tea', '127.0.10.1:80', '--id', 't1', ...checked);
  const watch = start('service', 'watch', 'tea', '-o', 'json');
  try {
    const [, fence] = await lock.untilOutput(/fence (\d+)\n/);
    await Promise.all([registration.untilOutput(/registered tea t1/), watch.untilOutput(/"id":"t1"/)]);
    await watch.untilOutput(/"intervalMs":60000/);
    await stage.tlsPlatform.stop('SIGKILL');
    await text('service weight tea t1 3');
    await watch.untilOutput(/"weight":3/);
    expect(JSON.parse(await text('lock status report -o json'))).toMatchObject([
      { state: 'holds', token: Number(fence) },
    ]);
    await expect(text('lock run report --timeout 200 -- true')).rejects.toThrow(/^exit code 124/);
    lock.child.stdin!.end('\n');
    registration.signal('SIGTERM');
    expect([(await lock.ended()).code, (await registration.ended()).code]).toEqual([7, 0]);
    await until(
      'the lock is free',
      () => text('lock status report'),
      (status) => status.includes('no process'),
    );
    await watch.untilOutput(/"removed":\["t1"\]/);
  } finally {
    for (const each of [lock, registration, watch]) each.signal('SIGKILL');
  }
});
