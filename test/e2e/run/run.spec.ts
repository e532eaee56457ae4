/** `corral run` with real processes, on three members and two platforms with tokens. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { FailoverGroup } from '@corral/failover';
import { ConfigStore, KeyRing, publish, type PublishDocumentOptions } from '@corral/live-config';
import { Registry } from '@corral/registry';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_PORT_RANGE, takeFreePorts } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, type Requirement } from '../../harness/requirements.js';
import { ContractStage, CORRAL } from '../platform/contract-stage.js';
import { until } from '../../harness/until.js';

const APP = join(repositoryRoot(), 'test/dist/e2e/run/app.js');
const QUICK = ['--drain', '100', '--min-healthy', '100', '--health-timeout', '60000', '--wait', '90000'];
const CHECKS = ['--check', '/health', '--check-interval', '200', '--check-timeout', '30000'];
const CANARY = { stages: [{ select: { labels: { track: 'canary' } }, soakMs: 600_000, gate: 'applied' }] };
const MODES = ['ensemble', 'platform'] as const;
type Mode = (typeof MODES)[number];

const NGINX = `daemon off; pid nginx.pid; error_log /dev/stderr; events {}
http { access_log off; server {
  listen 127.0.0.1:{{ config.port }}; client_max_body_size {{ config.size | nginx }};
  {% capture list %}{{ config.text }}{% for i in services.MODE %} {{ i.port }}{% endfor %}{% endcapture %}
  return 200 {{ list | nginx }};
} }`;

const stage = new ContractStage();
const running = new Set<Launched>();
const file = (name: string): string => join(stage.home, name);
const textOf = (name: string): string => (existsSync(file(name)) ? readFileSync(file(name), 'utf8') : '');
const get = async (port: number, path = '/'): Promise<string> =>
  (await fetch(`http://127.0.0.1:${port}${path}`, { headers: { connection: 'close' } })).text();
let store: ConfigStore;
let registry: Registry;

class Launched {
  readonly child: ChildProcess;
  readonly ended: Promise<number | null>;
  output = '';

  constructor([program = '', ...args]: readonly string[], environment: NodeJS.ProcessEnv) {
    this.child = spawn(program, args, { cwd: stage.home, env: { PATH: process.env['PATH'], ...environment } });
    for (const stream of [this.child.stdout, this.child.stderr]) stream?.on('data', (text) => (this.output += text));
    running.add(this);
    this.ended = once(this.child, 'close')
      .then(([code]) => code as number | null)
      .finally(() => running.delete(this));
  }

  prints(text: string): Promise<string> {
    return until(
      `it prints ${text}`,
      async () => this.output,
      (output) => output.includes(text),
    );
  }

  stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.child.kill(signal);
    return this.ended;
  }
}

const run = (mode: Mode, ...args: string[]): Launched =>
  new Launched([process.execPath, CORRAL, 'run', ...args], mode === 'ensemble' ? stage.direct : stage.as('ada'));

const becomes = <T>(what: string, read: () => Promise<T> | T, expected: T): Promise<T> =>
  until(
    what,
    async () => read(),
    (seen) => JSON.stringify(seen) === JSON.stringify(expected),
  );

async function release(scope: string, values: Record<string, string | number>, options: PublishDocumentOptions = {}) {
  await publish(stage.client, scope, values, { keys: KeyRing.fromEnvironment(stage.direct), ...options });
  return (await store.status(scope)).lastRelease;
}

const allRun = (scope: string, ...releases: number[]) =>
  becomes(`${scope} runs`, async () => (await store.subscribers(scope)).map((each) => each.release), releases);

async function rejectionOf(scope: string, number: number): Promise<string> {
  const read = async () => (await store.subscribers(scope)).find(({ failed }) => failed?.release === number);
  return (await until(`${scope} rejects release ${number}`, read, Boolean))!.failed!.error;
}

async function rollbackOf(scope: string, number: number): Promise<string> {
  const { lastRollout } = await until(
    'the rollout ends',
    () => store.status(scope),
    (status) => status.lastRollout?.release === number,
  );
  return `${lastRollout!.outcome}: ${lastRollout!.reason}`;
}

const statuses = async (service: string): Promise<string[]> =>
  (await registry.instances(service)).map(({ id, status }) => `${id} ${status}`).sort();

const needs =
  (program: string, ...args: string[]): Requirement =>
  () =>
    spawnSync(program, args).status === 0 ? undefined : `${program} ${args.join(' ')} fails`;

beforeAll(async () => {
  await stage.start();
  store = new ConfigStore(stage.client);
  registry = new Registry(stage.client);
}, 240_000);

afterAll(async () => {
  // Their watchdogs end their processes.
  await Promise.all([...running].map((each) => each.stop('SIGKILL')));
  await registry?.close();
  await stage.stop();
}, 120_000);

/** What the outage at the end needs of each mode. */
const services = new Map<Mode, { port: number; launched: Launched; start: () => Launched }>();

describe.each(MODES)('corral run with the %s', (mode) => {
  const scope = `shop/${mode}`;
  const secret = { 'db.password': '{encrypt}hunter2' };
  let [a, b] = [0, 0];
  let second: Launched;

  const serve = (id: string, port: number, ...more: string[]): Launched =>
    run(
      mode,
      ...['--service', mode, '--id', id, '--port', `${port}`, '--config', scope, '--env'],
      ...CHECKS,
      ...QUICK,
      ...more,
      ...['--', process.execPath, APP, `${port}`, file(`${mode}.journal`)],
    );

  it('registers healthy processes, and restarts them one at a time', async () => {
    [a = 0, b = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 2);
    await release(scope, { state: 'one', ...secret });
    const start = () => serve('a', a, '--label', 'track=canary', '--tag', 'blue', '--local-copy', `${mode}.copy`);
    services.set(mode, { port: a, launched: start(), start });
    second = serve('b', b);
    await becomes('both are up', () => statuses(mode), ['a UP', 'b UP']);
    await allRun(scope, 1, 1);
    await release(scope, { state: 'two', ...secret });
    await allRun(scope, 2, 2);
    expect([await get(a), await get(b)]).toEqual(['two hunter2', 'two hunter2']);
    expect(textOf(`${mode}.journal`)).toMatch(/^(?:start \d+\n){2}(?:stop (\d+)\nstart \1\n){2}$/);
  }, 240_000);

  it('stops a bad release at the canary, with the error of the program and without its secret', async () => {
    const bad = await release(scope, { state: 'bad', ...secret }, { rollout: CANARY });
    expect(await rollbackOf(scope, bad)).toMatch(
      /^rolled-back: a rejected it .*exited with code 1.*Error: cannot log in with \*\*\*/,
    );
    expect([await get(a), await get(b)]).toEqual(['two hunter2', 'two hunter2']);
    expect(second.output).not.toContain('cannot log in');
  }, 240_000);

  it.each([
    ['/crash', /exited with code 1.*out of order/],
    ['/sick', /health check fails .*503/],
  ])(
    'rejects a candidate after its acknowledgement, on %s',
    async (path, error) => {
      const fragile = await release(scope, { state: path, ...secret }, { rollout: CANARY });
      await allRun(scope, fragile, 2);
      await get(a, path).catch(() => undefined);
      expect(await rollbackOf(scope, fragile)).toMatch(error);
      await becomes('the canary is back', () => get(a), 'two hunter2');
      await becomes('both are up', () => statuses(mode), ['a UP', 'b UP']);
    },
    240_000,
  );

  it('marks an unhealthy process as down, and deregisters one that exits', async () => {
    await get(b, '/sick');
    await becomes('b is down', () => statuses(mode), ['a UP', 'b DOWN']);
    await get(b, '/well');
    await becomes('b is up', () => statuses(mode), ['a UP', 'b UP']);
    await get(b, '/crash').catch(() => undefined);
    expect(await second.ended).toBe(1);
    await becomes('b is gone', () => statuses(mode), ['a UP']);
  }, 240_000);

  describeWith('and nginx', [needs('nginx', '-v'), needs('test', '-w', '/var/lib/nginx')], () => {
    it('reloads it, drains a backend from it, and rejects what it cannot run', async () => {
      const edge = `edge/${mode}`;
      const [port = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
      writeFileSync(file('nginx.tpl'), NGINX.replace('MODE', mode));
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
      const nginx = run(mode, '--options', 'edge.yaml', ...QUICK);
      await allRun(edge, 1);
      await becomes('nginx serves', () => get(port), `a"; } ${a}`);

      const backend = serve('b', b, '--drain', '600000');
      await becomes('nginx lists both', () => get(port), `a"; } ${a} ${b}`);
      backend.child.kill('SIGTERM');
      await becomes('nginx lists one', () => get(port), `a"; } ${a}`);
      await becomes('b drains', () => statuses(mode), ['a UP', 'b DRAINING']);
      expect(await get(b)).toBe('two hunter2');
      expect(await backend.stop()).toBe(0);

      const before = textOf('nginx.conf');
      expect(await rejectionOf(edge, await release(edge, { port, size: 'huge', text: '' }))).toContain(
        '"client_max_body_size" directive invalid value in nginx.conf',
      );
      expect(await rejectionOf(edge, await release(edge, { port, size: '1m' }))).toContain(
        'undefined variable: config.text',
      );
      expect([textOf('nginx.conf'), statSync(file('nginx.conf')).mode & 0o777]).toEqual([before, 0o600]);
      await allRun(edge, await release(edge, { port, size: '2m', text: 'new' }));
      await becomes('nginx serves it', () => get(port), `new ${a}`);
      expect(await nginx.stop()).toBe(0);
    }, 240_000);
  });

  it('renders as a sidecar, and restores the file if the reload fails', async () => {
    const side = `side/${mode}`;
    await release(side, { state: 'good' });
    const group = new FailoverGroup(stage.client, mode, { id: 'db-1', address: '127.0.0.2:5432' });
    const template = `{{ config.state }} {{ groups.${mode}.active.address | default: 'none' }} {{ services.${mode} | tagged: 'blue' | map: 'id' | join }}`;
    writeFileSync(file(`${mode}.tpl`), template);
    const reload = `sh -c 'if grep bad ${mode}.txt; then exit 1; fi'`;
    const sidecar = run(
      mode,
      '--config',
      side,
      '--template',
      `${mode}.tpl:${mode}.txt`,
      '--reload',
      reload,
      '--local-copy',
      `${mode}.side`,
      ...QUICK,
    );
    await becomes('it is rendered', () => textOf(`${mode}.txt`), 'good none a');
    const ended = new AbortController();
    const acting = group.run(async ({ signal }) => void (await once(signal, 'abort')), { signal: ended.signal });
    await becomes('it names the active', () => textOf(`${mode}.txt`), 'good 127.0.0.2:5432 a');
    expect(await rejectionOf(side, await release(side, { state: 'bad' }))).toBe(
      'sh exited with code 1: bad 127.0.0.2:5432 a',
    );
    expect(textOf(`${mode}.txt`)).toBe('good 127.0.0.2:5432 a');
    expect(await sidecar.stop()).toBe(0);
    ended.abort();
    await acting.catch(() => undefined);
  }, 240_000);
});

it('updates the instances of a starting program that needs one to become healthy', async () => {
  await release('edge/early', { a: 1 });
  writeFileSync(file('early.tpl'), '{{ services.late.size }}');
  const delivery = ['--config', 'edge/early', '--template', 'early.tpl:early.txt', '--reload', 'none'];
  const early = run('ensemble', ...delivery, '--check-command', 'grep -q 1 early.txt', ...QUICK, '--', 'sleep', '600');
  await becomes('it is rendered', () => textOf('early.txt'), '0');
  expect(await store.subscribers('edge/early')).toEqual([]);
  await registry.register({ service: 'late', address: '127.0.0.1', port: 1 });
  await allRun('edge/early', 1);
  expect(await early.stop()).toBe(143);
}, 240_000);

describe('the supervisor', () => {
  const loop = 'echo ready; while :; do sleep 0.1; done';

  it('forwards signals and the exit code, and ends what the process leaves behind', async () => {
    const shell = run('ensemble', '--', 'sh', '-c', `trap 'exit 5' USR2; sleep 600 & ${loop}`);
    await shell.prints('ready');
    // The output closes only when `sleep` has ended too.
    expect(await shell.stop('SIGUSR2')).toBe(5);
  });

  it('kills a process that ignores SIGTERM', async () => {
    const shell = run('ensemble', '--stop-timeout', '100', '--', 'sh', '-c', `trap '' TERM; ${loop}`);
    await shell.prints('ready');
    expect(await shell.stop()).toBe(137);
  });

  it('takes the process with it when it is killed', async () => {
    const shell = run(
      'ensemble',
      '--',
      'sh',
      '-c',
      `trap 'echo supervised' USR1; trap 'echo ended; exit' TERM; ${loop}`,
    );
    await shell.prints('ready');
    // A forwarded signal proves that the supervisor has finished starting it.
    shell.child.kill('SIGUSR1');
    await shell.prints('supervised');
    await shell.stop('SIGKILL');
    expect(shell.output).toContain('ended');
  });

  it('stops if its token may not register', async () => {
    const args = ['run', '--service', 'denied', '--port', '1', '--check', 'none', '--', 'sleep', '600'];
    const denied = new Launched([process.execPath, CORRAL, ...args], stage.as('guest'));
    expect([await denied.ended, denied.output]).toEqual([125, expect.stringContaining('failed to register')]);
  });

  describeWith('on a terminal', [needs('script', '--version')], () => {
    it.each(['run', 'lock run terminal'])('leaves it to the command of corral %s, with Ctrl-C', async (command) => {
      const script = `trap "exit 6" INT; echo ready > /dev/tty; while :; do sleep 0.1; done`;
      const line = `exec "${process.execPath}" "${CORRAL}" ${command} -- sh -c '${script}'`;
      const terminal = new Launched(['script', '-qec', line, '/dev/null'], stage.direct);
      await terminal.prints('ready');
      terminal.child.stdin!.write('\x03');
      expect(await terminal.ended).toBe(6);
    });
  });

  const INIT = ['--map-root-user', '--pid', '--fork', '--mount-proc', '--kill-child'];
  describeWith('as PID 1', [needs('unshare', ...INIT, 'true')], () => {
    it('reaps orphans, and stops on SIGTERM', async () => {
      const script = `orphan=$(sleep 0.1 >&- & echo $!); while [ -e /proc/$orphan ]; do sleep 0.1; done; trap 'exit 4' TERM; kill 1; ${loop}`;
      const init = new Launched(
        ['unshare', ...INIT, process.execPath, CORRAL, 'run', '--', 'sh', '-c', script],
        stage.direct,
      );
      expect(await init.ended).toBe(4);
    });
  });
});

describe('corral run during failures', () => {
  it('applies a release after the leader is killed', async () => {
    await stage.killLeader();
    for (const [mode, { port }] of services) {
      await until('the release is published', () => release(`shop/${mode}`, { state: 'three' }), Boolean);
      await allRun(`shop/${mode}`, (await store.status(`shop/${mode}`)).release);
      await becomes('it runs', () => get(port), 'three ');
    }
  }, 240_000);

  it('keeps the process running without servers, and starts from the local copy', async () => {
    await Promise.all([stage.platform.stop('SIGKILL'), stage.tlsPlatform.stop('SIGKILL')]);
    await stage.ensemble.stopMember(await stage.ensemble.leader(), 'SIGKILL');
    await Promise.all(
      [...services].map(async ([mode, { launched, port, start }]) => {
        const init = run(
          mode,
          '--once',
          '--config',
          `side/${mode}`,
          '--template',
          `${mode}.tpl:${mode}.once`,
          '--local-copy',
          `${mode}.side`,
          ...QUICK,
        );
        expect([await init.ended, textOf(`${mode}.once`)]).toEqual([0, 'good 127.0.0.2:5432 a']);
        expect(await get(port)).toBe('three ');
        expect(await launched.stop()).toBe(0);
        start();
        await becomes('it runs again', () => get(port), 'three ');
      }),
    );
  }, 240_000);
});
