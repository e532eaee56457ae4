/** Runs the same programs without Corral and through its wrappers. docs/reference/wrappers.md lists the intended differences. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { join } from 'node:path';
import { takeFreePorts } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { cleansUp, PORTS, RESTART, RUN, WrapperStage } from './stage.js';

let stage: WrapperStage;
beforeAll(async () => void (stage = await WrapperStage.start()));
afterAll(() => stage.stop());

describe('a call by name', () => {
  it('has the outcome of the same call with fetch', async () => {
    const program = stage.plain(['--expose-gc', join(repositoryRoot(), 'test/dist/system/e2e/wrappers/calls.js')]);
    await program.ended();
    const { plain, wrapped } = JSON.parse(program.stdout) as { plain: object; wrapped: object };
    expect(wrapped).toEqual(plain);
    expect(plain).toMatchObject({
      'a redirect 303 to a closed port': { result: ['TypeError', 'ECONNREFUSED'], seen: [expect.any(String)] },
      'a Request as the options': { seen: [expect.stringMatching(/POST.*user-1.*tea/)] },
      'a body that stalls': { result: ['TimeoutError', null] },
    });
  });

  // Only Node.js 24 and later read these variables, so before that, both calls must succeed.
  it('bypasses the proxy if NO_PROXY names the service, and only then', async () => {
    const [port, closedPort] = await takeFreePorts(PORTS, 2);
    stage.write(
      'proxied.mjs',
      `import { connect } from '@corral/sdk';
      import { createServer } from 'node:http';
      createServer((request, response) => response.end('ok')).listen(${port}, '127.0.0.1');
      const corral = await connect();
      const text = (call) => call.then((response) => response.text(), ({ name }) => name);
      const plain = [await text(fetch('http://localhost:${port}')), await text(fetch('http://127.0.0.1:${port}'))];
      console.log(JSON.stringify([plain, [await text(corral.fetch('http://near')), await text(corral.fetch('http://far'))]]));
      process.exit();`,
    );
    const environment = {
      CORRAL_LOCAL: 'true',
      CORRAL_LOCAL_SERVICES: `near=127.0.0.1:${port},far=127.0.0.1:${port}`,
      NODE_USE_ENV_PROXY: '1',
      http_proxy: `http://127.0.0.1:${closedPort}`,
      no_proxy: 'localhost,near',
    };
    const program = stage.plain(['proxied.mjs'], { environment });
    await program.ended();
    const [plain, wrapped] = JSON.parse(program.stdout) as [string[], string[]];
    expect([wrapped, plain[0]]).toEqual([plain, 'ok']);
  });
});

describe('a program', () => {
  it.each([
    ['/env', ['--import', '@corral/sdk/env']],
    ['/restart', RESTART],
    ['corral run', RUN],
  ])('keeps its input, arguments, threads, children and exit code under %s', async (_name, wrapper) => {
    const code = `
      const { isMainThread, Worker } = require('node:worker_threads');
      const report = (who) => console.log(who, process.env.GREETING);
      if (!isMainThread) report('thread');
      else if (process.argv[2] === 'child') report('child');
      else {
        console.log('ready', process.argv[2]);
        process.exitCode = 3;
        process.stdin.on('data', (line) => report(String(line))).on('end', () =>
          require('node:child_process').fork(__filename, ['child']).on('exit', () => new Worker(__filename)));
      }`;
    expect(await stage.compare(wrapper, code, ({ child }) => child.stdin!.end('input'))).toMatchObject({
      code: 3,
      stdout: 'ready a b\ninput hello\nchild hello\nthread hello\n',
    });
  });

  it('runs a fork and a thread with environments of their own under /restart', async () => {
    const code = `const { Worker } = require('node:worker_threads');
      const options = (ROLE) => ({ env: { ROLE } });
      console.log(process.env.ROLE ?? 'ready', process.env.GREETING);
      if (!process.env.ROLE)
        require('node:child_process').fork(__filename, options('child')).on('exit', () => new Worker(__filename, options('thread')));`;
    expect(await stage.compare(RESTART, code, () => undefined)).toMatchObject({
      code: 0,
      stdout: 'ready hello\nchild undefined\nthread undefined\n',
    });
  });

  it('cleans up under /restart when its whole group is signalled', async () => {
    const outcome = await stage.compare(RESTART, cleansUp('SIGTERM'), ({ pid }) => process.kill(-pid, 'SIGTERM'));
    expect(outcome).toMatchObject({ code: 4 });
  });
});
