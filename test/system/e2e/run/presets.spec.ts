/** Tests each preset of `--confirm` with its real program, which must serve the release that is reported as applied. */
import { beforeEach, expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { DEFAULT_PORT_RANGE, takeFreePorts, type TestProcess } from '../../../harness/index.js';
import { describeWith } from '../../../harness/requirements.js';
import {
  allRun,
  becomes,
  file,
  get,
  home,
  launch,
  needs,
  registry,
  rejectionOf,
  release,
  run,
  store,
} from './run-stage.js';

let count = 0;
let name: string;
let scope: string;
let port: number;

beforeEach(async () => {
  name = `preset-${(count += 1)}`;
  scope = `edge/${name}`;
  [port = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
});

async function start(template: string, output: string, ...args: string[]): Promise<TestProcess> {
  writeFileSync(file(`${name}.tpl`), template);
  await release(scope, { value: 1 });
  const started = run('--config', scope, '--template', `${name}.tpl:${output}`, '--reload-interval', '0', ...args);
  await allRun(scope, 1);
  return started;
}

async function applies(value: number): Promise<void> {
  await allRun(scope, await release(scope, { value }));
  expect((await store.subscribers(scope)).map(({ unconfirmed }) => unconfirmed)).toEqual([undefined]);
}

/** A port that is in use passes every validator. */
async function rejectionOfTakenPort(): Promise<string> {
  const taken = createServer().listen(0, '127.0.0.1');
  await once(taken, 'listening');
  const values = { value: 9, port: (taken.address() as AddressInfo).port };
  return rejectionOf(scope, await release(scope, values)).finally(() => taken.close());
}

describeWith('HAProxy', [needs('haproxy', '-v')], () => {
  const template = (): string => `defaults
  mode http
  timeout connect 1s
  timeout client 30s
  timeout server 30s
frontend edge
  bind 127.0.0.1:${port}
{% if config.port %}  bind 127.0.0.1:{{ config.port }}
{% endif %}  http-request return status 200 content-type text/plain string "{{ config.value }}/{{ services.${name}.size }}/{{ checksum }}"
`;
  const served = async (): Promise<string> => (await get(port)).split('/', 2).join('/');
  const haproxy = ['--', 'haproxy', '-W', '-db', '-f', 'haproxy.cfg'];

  it('ends with every instance after bursts of registrations, and rejects a port that is in use', async () => {
    await start(template(), 'haproxy.cfg', '--reload', 'SIGUSR2', ...haproxy);
    for (let instances = 1; instances <= 12; instances += 1) {
      await registry.register({ service: name, address: '127.0.0.1', port: instances });
      if (instances % 3 === 0) await becomes('it has them all', served, `1/${instances}`);
    }
    expect(await rejectionOfTakenPort()).toContain('cannot bind socket');
    expect(await served()).toBe('1/12');
    await applies(2);
    expect(await served()).toBe('2/12');
  });

  it('is confirmed by the checksum that it serves', async () => {
    await start(template(), 'haproxy.cfg', '--reload', 'SIGUSR2', '--confirm', `http://127.0.0.1:${port}`, ...haproxy);
    await applies(2);
    expect(await served()).toBe('2/0');
  });
});

describeWith('nginx', [needs('nginx', '-v'), needs('test', '-w', '/var/lib/nginx')], () => {
  const template = (log: string): string => `daemon off; pid ${name}.pid; error_log ${log}; events {}
http { access_log off; server {
  listen 127.0.0.1:${port}; {% if config.port %}listen 127.0.0.1:{{ config.port }};{% endif %} return 200 "{{ config.value }}";
} }`;
  const nginx = ['nginx', '-p', '.', '-c', 'nginx.conf'] as const;

  it('rejects a port that is in use, and takes the next release', async () => {
    await start(template('stderr'), 'nginx.conf', '--reload', 'SIGHUP', '--', ...nginx);
    expect(await rejectionOfTakenPort()).toContain('[emerg]');
    await applies(2);
    expect(await get(port)).toBe('2');
  });

  it('is confirmed by a sidecar, which sees neither its output nor its log', async () => {
    const flags = [
      '--reload',
      `${nginx.join(' ')} -s reload`,
      '--confirm',
      `nginx:${name}.pid`,
      '--health-timeout',
      '10s',
    ];
    await start(
      template('/dev/null'),
      `${name}.conf`,
      ...flags.map((flag) => flag.replace('nginx.conf', `${name}.conf`)),
    );
    const server = launch('nginx', '-p', '.', '-c', `${name}.conf`);
    try {
      await becomes('it serves', () => get(port).catch(() => ''), '1');
      await applies(2);
      await becomes('its old worker has stopped', () => get(port), '2');
      expect(await rejectionOfTakenPort()).toContain('was not confirmed');
    } finally {
      await server.stop();
    }
  });
});

describeWith('gunicorn', [needs('gunicorn', '--version')], () => {
  it('replaces its workers, and is started again after a file that ends it', async () => {
    const app = `import os\ndef app(environ, respond):\n    respond('200 OK', [])\n    return [os.environ['VALUE'].encode()]\n`;
    writeFileSync(file('app.py'), app);
    const template = `bind = '127.0.0.1:${port}'\nworkers = 2\nraw_env = ['VALUE=%d' % {{ config.value }}]\n`;
    const flags = ['--confirm', 'gunicorn', '--check', `http://127.0.0.1:${port}`];
    await start(template, 'settings.py', ...flags, '--', 'gunicorn', '-c', 'settings.py', 'app:app');
    await applies(2);
    expect(await get(port)).toBe('2');
    expect(await rejectionOf(scope, await release(scope, { value: 'many' }))).toContain('NameError');
    expect(await get(port)).toBe('2');
  });
});

describeWith('Prometheus', [needs('prometheus', '--version')], () => {
  it('loads a release, and rejects one that it cannot parse', async () => {
    const url = `http://127.0.0.1:${port}`;
    const flags = ['--confirm', `prometheus:${url}`, '--check', `${url}/-/ready`];
    const prometheus = [
      'prometheus',
      '--config.file=prometheus.yml',
      '--storage.tsdb.path=tsdb',
      `--web.listen-address=127.0.0.1:${port}`,
    ];
    await start('global: { scrape_interval: {{ config.value }}m }', 'prometheus.yml', ...flags, '--', ...prometheus);
    expect(await rejectionOf(scope, await release(scope, { value: 'x' }))).toContain('not a valid duration');
    await applies(2);
    expect(await get(port, '/api/v1/status/config')).toContain('scrape_interval: 2m');
  });
});

const VERSIONS = '/usr/lib/postgresql';
const postgresBin = existsSync(VERSIONS) ? `${VERSIONS}/${readdirSync(VERSIONS).sort().at(-1)}/bin` : '';
const AS_POSTGRES = ['setpriv', '--reuid=postgres', '--regid=postgres', '--clear-groups'] as const;

describeWith('PostgreSQL', [needs(...AS_POSTGRES, `${postgresBin}/postgres`, '--version')], () => {
  it('reads a file that root has replaced, and rejects what is invalid or requires a restart', async () => {
    chmodSync(home, 0o755);
    mkdirSync(file('data'));
    execFileSync('chown', ['postgres:', file('data')]);
    execFileSync(AS_POSTGRES[0], [...AS_POSTGRES.slice(1), `${postgresBin}/initdb`, '-N', '-A', 'trust', 'data'], {
      cwd: home,
    });
    const connection = `host=127.0.0.1 port=${port} user=postgres`;
    // With the collector, nothing about a reload reaches the output.
    const template = `port = ${port}\nlisten_addresses = '127.0.0.1'\nunix_socket_directories = ''\nlogging_collector = on
work_mem = '{{ config.value }}MB'\nmax_connections = {{ config.connections | default: 20 }}\n`;
    const flags = ['--confirm', `postgres:${connection}`, '--port', `${port}`];
    const server = await start(
      template,
      'data/postgresql.conf',
      ...flags,
      '--',
      ...AS_POSTGRES,
      `${postgresBin}/postgres`,
      '-D',
      'data',
    );
    const workMem = (): string =>
      execFileSync('psql', ['-XAt', connection, '-c', 'show work_mem'], { encoding: 'utf8' }).trim();
    await applies(2);
    expect([workMem(), statSync(file('data/postgresql.conf')).uid]).toEqual(['2MB', statSync(file('data')).uid]);
    expect(await rejectionOf(scope, await release(scope, { value: 'x' }))).toContain('work_mem: ');
    expect(await rejectionOf(scope, await release(scope, { value: 3, connections: 30 }))).toContain(
      'max_connections: ',
    );
    expect(await rejectionOf(scope, await release(scope, { value: "'" }))).toContain('the value would change');
    expect(workMem()).toBe('2MB');
    await applies(4);
    expect(workMem()).toBe('4MB');
    await server.stop();
  });
});
