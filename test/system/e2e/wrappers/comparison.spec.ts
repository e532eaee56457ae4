/** The further comparisons of programs with and without Corral. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { takeFreePorts } from '../../../harness/index.js';
import { cleansUp, outcomeOf, PORTS, RESTART, RUN, WAITS, WrapperStage } from './stage.js';

let stage: WrapperStage;
beforeAll(async () => void (stage = await WrapperStage.start()));
afterAll(() => stage.stop());

describe('a program', () => {
  it.each([
    ['/restart', 'SIGINT', RESTART],
    ['corral run', 'SIGTERM', RUN],
  ] as const)('cleans up under %s at %s', async (_name, signal, wrapper) => {
    expect(await stage.compare([...wrapper], cleansUp(signal), (program) => program.signal(signal))).toMatchObject({
      code: 4,
    });
  });

  it('cleans up under corral run when every process is signalled, as systemd does', async () => {
    const outcome = await stage.compare(RUN, cleansUp('SIGTERM'), ({ pid }) => {
      const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
      for (const each of [...children.map(Number).reverse(), pid]) process.kill(each, 'SIGTERM');
    });
    expect(outcome).toMatchObject({ code: 4 });
  });

  it.each([
    [
      'has no handler, and is blocked',
      `console.log('ready'); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`,
    ],
    [
      'raises it again if its handler is the only one',
      `const last = () => process.listenerCount('SIGTERM') === 1 && process.off('SIGTERM', last).kill(process.pid);
      process.on('SIGTERM', last); ${WAITS}`,
    ],
  ])('dies of SIGTERM under /restart if it %s', async (_title, code) => {
    expect(await stage.compare(RESTART, code, (program) => program.signal('SIGTERM'))).toMatchObject({
      signal: 'SIGTERM',
    });
  });

  it.each([
    ['/env', ['--import', '@corral/sdk/env']],
    ['/restart', RESTART],
  ])('has the ports of a preloaded exporter and of the inspector under %s', async (_name, wrapper) => {
    const [port, inspectorPort] = await takeFreePorts(PORTS, 2);
    stage.write(
      'exporter.cjs',
      `require('node:http').createServer((_, response) => response.end(String(process.pid))).unref().listen(${port}, '127.0.0.1');`,
    );
    const code = `fetch('http://127.0.0.1:${port}').then((response) => response.text()).then((pid) =>
      console.log(Number(pid) === process.pid, require('node:inspector').url() !== undefined, process.env.GREETING));`;
    stage.write('scraped.cjs', code);
    const options = { environment: { NODE_OPTIONS: `--require ./exporter.cjs --inspect=127.0.0.1:${inspectorPort}` } };
    const plain = await outcomeOf(stage.plain(['scraped.cjs'], options));
    expect(await outcomeOf(stage.wrapped([...wrapper, 'scraped.cjs'], options))).toEqual(plain);
    expect(plain).toMatchObject({ stdout: 'true true hello\n' });
  });

  it("gets exactly a canary's variables under /restart, although a preload imports /env", async () => {
    const publish = async (text: string, ...flags: string[]) => {
      stage.write('preloaded.env', text);
      const command = stage.wrapped([RUN[0]!, 'config', 'publish', 'shop/preloaded', 'preloaded.env', ...flags]);
      expect(await command.ended()).toMatchObject({ code: 0 });
    };
    await publish('TITLE=stable\nOLD=kept\n');
    stage.write(
      'preloaded.mjs',
      `import { connect } from '@corral/sdk';
      await (await connect()).config('shop/preloaded');
      console.log('title', process.env.TITLE, process.env.OLD); ${WAITS}`,
    );
    const environment = { CORRAL_CONFIG: 'shop/preloaded' };
    const program = stage.wrapped(['--require', '@corral/sdk/env', ...RESTART, 'preloaded.mjs'], { environment });
    await program.untilOutput(/title stable kept/);
    await publish('TITLE=canary\n', '--canary');
    const [, second] = await program.untilOutput(/title stable kept[^]*title (.*)\n/, 50_000);
    await program.stop();
    expect(second).toBe('canary undefined');
  }, 90_000);

  it('runs a fork with its own environment under /restart, although a preload imports /env', async () => {
    stage.write(
      'forks.cjs',
      `if (process.env.ROLE) console.log(process.env.ROLE);
      else require('node:child_process').fork(__filename, { env: { ROLE: 'child' } });`,
    );
    const program = stage.wrapped(['--require', '@corral/sdk/env', ...RESTART, 'forks.cjs']);
    expect(await outcomeOf(program)).toMatchObject({ code: 0, stdout: 'child\n' });
  });

  it('refuses a cluster under /restart, whose workers it cannot see', async () => {
    stage.write(
      'workers.cjs',
      `const cluster = require('node:cluster');
      if (cluster.isPrimary) cluster.fork(), cluster.fork();
      else console.log(process.env.GREETING), process.disconnect();`,
    );
    const wrapped = stage.wrapped([...RESTART, 'workers.cjs']);
    expect(await outcomeOf(wrapped)).toMatchObject({ code: 1, stdout: '' });
    expect(wrapped.stderr).toMatch(/cannot see the workers.*use \/env/);
  });

  it('runs in a cluster worker itself under /restart, and logs that it needs a manual restart', async () => {
    stage.write(
      'cluster.cjs',
      `const cluster = require('node:cluster');
      if (cluster.isPrimary) cluster.setupPrimary({ execArgv: process.argv.slice(2) }), cluster.fork();
      else console.log(process.env.GREETING), process.disconnect();`,
    );
    const wrapped = stage.wrapped(['cluster.cjs', ...RESTART]);
    expect(await outcomeOf(wrapped)).toEqual(await outcomeOf(stage.plain(['cluster.cjs'])));
    expect([wrapped.stdout, wrapped.stderr]).toEqual(['hello\n', expect.stringMatching(/^.*restart it by hand.*\n$/)]);
  });

  it.each(['cjs', 'esm'] as const)(
    'runs once as a bundle of the format %s, and lets the environment win',
    async (format) => {
      stage.write(
        'migrate.mjs',
        `import '@corral/sdk/env';
      import { connect } from '@corral/sdk';
      import { appendFileSync } from 'node:fs';
      appendFileSync('runs.${format}', process.env.GREETING + ' ' + typeof connect);`,
      );
      const file = join(stage.folder, format === 'cjs' ? 'bundle.cjs' : 'bundle.mjs');
      const output = { file, format, codeSplitting: false };
      const options = JSON.stringify({ input: './migrate.mjs', platform: 'node', logLevel: 'silent', output });
      await stage.plain(['--eval', `import('rolldown').then(({ build }) => build(${options}))`]).ended();
      const program = stage.wrapped([file], { environment: { GREETING: 'of the deployment' } });
      expect(await program.ended()).toMatchObject({ code: 0 });
      expect(readFileSync(join(stage.folder, `runs.${format}`), 'utf8')).toBe('of the deployment function');
      expect(program.stderr).toMatch(/^.*the environment hides variables.*names=GREETING\n$/);
    },
  );
});
