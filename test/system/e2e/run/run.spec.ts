/**
 * Tests the parts of `corral run` that need real processes: signals, output, probes and a proxy. Its rules are tested in
 * test/virtual/contract/run.
 */
import { KeyRing, publish } from '@corral/live-config';
import { describe, expect, it } from '@jest/globals';
import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_PORT_RANGE, takeFreePorts, type TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith } from '../../../harness/requirements.js';
import {
  allRun,
  becomes,
  CORRAL,
  file,
  get,
  launch,
  needs,
  registry,
  rejectionOf,
  release,
  run,
  stage,
} from './run-stage.js';

const APP = join(repositoryRoot(), 'test/dist/system/e2e/run/app.js');
const QUICK = ['--drain', '100', '--min-healthy', '100', '--health-timeout', '60000', '--wait', '90000'];
const CHECKS = ['--check', '/health', '--check-interval', '200', '--check-timeout', '30000'];

const NGINX = `daemon off; pid nginx.pid; error_log /dev/stderr; events {}
http { access_log off; server {
  listen 127.0.0.1:{{ config.port }}; client_max_body_size {{ config.size | nginx }};
  {% capture list %}{{ config.text }}{% for i in services.backend %} {{ i.port }}{% endfor %}{% endcapture %}
  return 200 {{ list | nginx }};
} }`;

const serve = (service: string, port: number, ...more: string[]): TestProcess =>
  run(
    '--service',
    service,
    '--id',
    'a',
    '--port',
    `${port}`,
    ...CHECKS,
    ...QUICK,
    ...more,
    '--',
    process.execPath,
    APP,
    `${port}`,
  );

const statuses = async (service: string): Promise<string[]> =>
  (await registry.instances(service)).map(({ id, status }) => `${id} ${status}`).sort();

it.each(['ensemble', 'platform'])(
  'checks and restarts a server, and reports its error, through the %s',
  async (via) => {
    const scope = `shop/${via}`;
    const connection = via === 'platform' ? ['--url', (await stage.startPlatform()).url] : [];
    const [port = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    await release(scope, { state: 'one' });
    const server = serve(via, port, '--config', scope, '--env', ...connection);
    await becomes('it is up', () => statuses(via), ['a UP']);
    await get(port, '/sick');
    await becomes('it is down', () => statuses(via), ['a DOWN']);
    await allRun(scope, await release(scope, { state: 'two' }));
    expect(await get(port)).toBe('two');
    expect(await rejectionOf(scope, await release(scope, { state: 'bad' }))).toMatch(
      /exited with code 1.*Error: cannot log in/,
    );
    expect(await get(port)).toBe('two');
    expect([(await server.stop()).code, await statuses(via)]).toEqual([0, []]);
  },
);

describeWith('with nginx', [needs('nginx', '-v'), needs('test', '-w', '/var/lib/nginx')], () => {
  it('reloads it, drains a backend from it, and rejects what it cannot run', async () => {
    const edge = 'edge/nginx';
    const [port = 0, backendPort = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 2);
    writeFileSync(file('nginx.tpl'), NGINX);
    await release(edge, { port, size: '1m', text: 'a"; }' });
    const options = {
      config: edge,
      template: 'nginx.tpl:nginx.conf',
      validate: 'nginx -t -p . -c {}',
      reload: 'SIGHUP',
      check: `http://127.0.0.1:${port}`,
      'check-timeout': 30_000,
      command: 'nginx -p . -c nginx.conf',
    };
    writeFileSync(file('edge.yaml'), JSON.stringify(options));
    const nginx = run('--options', 'edge.yaml', ...QUICK);
    await allRun(edge, 1);
    await becomes('nginx serves', () => get(port), 'a"; }');

    const backend = serve('backend', backendPort, '--drain', '600000');
    await becomes('nginx lists the backend', () => get(port), `a"; } ${backendPort}`);
    backend.signal('SIGTERM');
    // A worker from before the last reload may still answer, and lists none either.
    await becomes('it drains', () => statuses('backend'), ['a DRAINING']);
    await becomes('nginx lists none', () => get(port), 'a"; }');
    expect([await statuses('backend'), await get(backendPort)]).toEqual([['a DRAINING'], 'default']);
    expect((await backend.stop()).code).toBe(0);

    const before = readFileSync(file('nginx.conf'), 'utf8');
    expect(await rejectionOf(edge, await release(edge, { port, size: 'huge', text: '' }))).toContain(
      '"client_max_body_size" directive invalid value in nginx.conf',
    );
    expect(readFileSync(file('nginx.conf'), 'utf8')).toBe(before);
    await allRun(edge, await release(edge, { port, size: '2m', text: 'new' }));
    await becomes('nginx serves it', () => get(port), 'new');
    expect((await nginx.stop()).code).toBe(0);
  });
});

describe('the supervisor', () => {
  const loop = 'echo ready; while :; do sleep 0.1; done';

  it('forwards signals and the exit code, and ends what the process leaves behind', async () => {
    const shell = run('--', 'sh', '-c', `trap 'exit 5' USR2; sleep 600 & ${loop}`);
    await shell.untilOutput(/ready/);
    // The output closes only when `sleep` has ended too.
    expect((await shell.stop('SIGUSR2')).code).toBe(5);
  });

  it.each([
    [[], 'validator: kept\nprogram: kept\n'],
    [['--no-hide-credentials'], 'validator: secret digest:a:secret kept\nprogram: secret digest:a:secret kept\n'],
  ])('passes its credentials to the process and its commands only if asked: %j', async (asked, seen) => {
    writeFileSync(file('seen'), '');
    const print = (who: string): string => `echo ${who}: $CORRAL_TOKEN $CORRAL_AUTH $OTHER >> seen`;
    const variables = ['CORRAL_TOKEN=secret', 'CORRAL_AUTH=digest:a:secret', 'OTHER=kept'];
    const flags = [
      ...asked,
      '--config',
      'shop/hidden',
      '--env',
      '--once',
      '--validate',
      `sh -c '${print('validator')}'`,
    ];
    await release('shop/hidden', { a: 1 });
    await launch(
      'env',
      ...variables,
      process.execPath,
      CORRAL,
      'run',
      ...flags,
      '--',
      'sh',
      '-c',
      print('program'),
    ).ended();
    expect(readFileSync(file('seen'), 'utf8')).toBe(seen);
  });

  it.each<[Record<string, string | number>, number, string[], number]>([
    [{ password: 'tea-4-two' }, 0o644, [], 0o600],
    [{ url: 'redis://:tea-4-two@cache' }, 0o664, [], 0o600],
    [{ partner: '{encrypt}tea-4-two' }, 0o644, [], 0o600],
    [{ partner: '{encrypt}tea-4-two' }, 0o640, [], 0o640],
    [{ partner: '{encrypt}tea-4-two' }, 0o644, ['--file-mode', '644'], 0o644],
    [{ greeting: 'public', tokenTtl: 3600 }, 0o644, [], 0o644],
  ])('closes a public file that gets a secret: %j, mode %d, %j', async (values, before, flags, after) => {
    const path = file('modes.json');
    writeFileSync(path, '{}');
    chmodSync(path, before);
    writeFileSync(file('keys.txt'), `1:${Buffer.alloc(32).toString('base64')}`);
    await publish(stage.client, 'files/modes', values, { keys: await KeyRing.fromFile(file('keys.txt')) });
    const keys = ['--key-file', file('keys.txt')];
    expect((await run('--config', 'files/modes', '--file', path, '--once', ...keys, ...flags).ended()).code).toBe(0);
    expect(readFileSync(path, 'utf8')).toMatch(/tea-4-two|public/);
    expect(statSync(path).mode & 0o777).toBe(after);
  });

  it('kills a process that ignores SIGTERM', async () => {
    const shell = run('--stop-timeout', '100', '--', 'sh', '-c', `trap '' TERM; ${loop}`);
    await shell.untilOutput(/ready/);
    expect((await shell.stop()).code).toBe(137);
  });

  it('takes the process with it when it is killed', async () => {
    const shell = run('--', 'sh', '-c', `trap 'echo supervised' USR1; trap 'echo ended; exit' TERM; ${loop}`);
    await shell.untilOutput(/ready/);
    // A forwarded signal proves that the supervisor has finished starting the shell.
    shell.signal('SIGUSR1');
    await shell.untilOutput(/supervised/);
    await shell.stop('SIGKILL');
    expect(shell.output).toContain('ended');
  });

  describeWith('on a terminal', [needs('script', '--version')], () => {
    it.each(['run', 'lock run terminal'])('leaves it to the command of corral %s, with Ctrl-C', async (command) => {
      const script = `trap "exit 6" INT; echo ready > /dev/tty; while :; do sleep 0.1; done`;
      const line = `exec "${process.execPath}" "${CORRAL}" ${command} -- sh -c '${script}'`;
      const terminal = launch('script', '-qec', line, '/dev/null');
      await terminal.untilOutput(/ready/);
      terminal.child.stdin!.write('\x03');
      expect((await terminal.ended()).code).toBe(6);
    });
  });

  const INIT = ['--map-root-user', '--pid', '--fork', '--mount-proc', '--kill-child'];
  describeWith('as PID 1', [needs('unshare', ...INIT, 'true')], () => {
    it('reaps orphans, and stops on SIGTERM', async () => {
      const script = `orphan=$(sleep 0.1 >&- & echo $!); while [ -e /proc/$orphan ]; do sleep 0.1; done; trap 'exit 4' TERM; kill 1; ${loop}`;
      const init = launch('unshare', ...INIT, process.execPath, CORRAL, 'run', '--', 'sh', '-c', script);
      expect((await init.ended()).code).toBe(4);
    });
  });
});
