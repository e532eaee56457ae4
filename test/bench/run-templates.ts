/** The row of `corral run`: from a change to the rendered file beside consul-template, and its memory and CPU at rest. */
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, watch, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ANY_PORTS, PlatformProcess } from '../system/e2e/platform/platform-process.js';
import { TestProcess } from '../harness/test-process.js';
import { until } from '../harness/until.js';
import { RunningProgram } from '../harness/running-program.js';
import { Consul } from './consul.js';
import type { BenchOptions } from './options.js';
import { anonymousMemoryMb, residentMemoryMb, threadTimeUs } from './process-stats.js';
import { RUN_GOALS } from './rows.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

const WARMUP_CHANGES = 20;
const CHANGES = 40;
/** consul-template leaves 100 ms between two queries. After this pause, that limit has no effect. */
const PAUSE_MS = 150;
const SETTLE_MS = 30_000;
const REST_MS = 30_000;
const CORRAL = 'apps/cli/bin/corral.js';

const CORRAL_TEMPLATE = 'value={{ config.value }};{% for i in services.pricing %}port={{ i.port }};{% endfor %}';
const CONSUL_TEMPLATE = 'value={{ key "value" }};{{ range service "pricing" }}port={{ .Port }};{{ end }}';

/** A server with a renderer. Both kinds of change go through its HTTP API. */
interface System {
  readonly file: string;
  readonly value: (value: number) => Promise<void>;
  readonly port: (port: number) => Promise<void>;
}

type Cleanup = (() => unknown)[];

function corralSystem(url: string, file: string, force = false): System {
  const send = async (method: string, path: string, body: object): Promise<void> => {
    const headers = { 'Content-Type': 'application/json' };
    const response = await fetch(`${url}/v1/${path}`, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    if (!response.ok) throw new Error(`Corral answered ${response.status}: ${text}`);
  };
  return {
    file,
    value: (value) =>
      send('POST', 'config/namespaces/shop/applications/web/releases', {
        force,
        changes: [{ name: 'main', format: 'json', content: JSON.stringify({ value }) }],
      }),
    port: (port) => send('PUT', 'registry/services/pricing/static-instances/a', { address: '127.0.0.1', port }),
  };
}

function consulSystem(consul: Consul, file: string): System {
  const node = { Node: 'external', Address: '127.0.0.1' };
  return {
    file,
    value: (value) => consul.put('kv/value', `${value}`),
    port: (Port) => consul.put('catalog/register', JSON.stringify({ ...node, Service: { Service: 'pricing', Port } })),
  };
}

async function bareSystem(logFile: string, file: string, ends: Cleanup): Promise<System> {
  const server = new RunningProgram('test/dist/bench/bare-renderer.js', [logFile, file]);
  ends.push(() => server.stop('SIGKILL'));
  const port = await until('it listens', async () => server.lines[0], Boolean);
  const send = async (text: string): Promise<void> => {
    await (await fetch(`http://127.0.0.1:${port}/${text};`, { method: 'PUT' })).text();
  };
  return { file, value: (value) => send(`value=${value}`), port: (number) => send(`port=${number}`) };
}

/** Milliseconds from the start of the request until the file has the number. */
async function timeChange(system: System, kind: 'value' | 'port', number: number): Promise<number> {
  const watcher = watch(dirname(system.file));
  const rendered = new Promise<number>((resolve, reject) => {
    setTimeout(() => reject(new Error(`${system.file} was not rendered`)), 60_000).unref();
    watcher.on('change', () => {
      if (readFileSync(system.file, 'utf8').includes(`${kind}=${number};`)) resolve(performance.now());
    });
  });
  try {
    const startMs = performance.now();
    const [endMs] = await Promise.all([rendered, system[kind](number)]);
    return endMs - startMs;
  } finally {
    watcher.close();
  }
}

/** The systems take turns. */
async function measureChanges(systems: readonly System[], kind: 'value' | 'port', title: string): Promise<Figure[]> {
  const times = systems.map((): number[] => []);
  for (let change = -WARMUP_CHANGES; change < CHANGES; change += 1) {
    for (const [index, system] of systems.entries()) {
      await delay(PAUSE_MS);
      const ms = await timeChange(system, kind, 1000 + change);
      if (change >= 0) times[index]!.push(ms);
    }
  }
  const [corral, rival, bare] = times.map(median);
  const beside = { unit: 'ms', rival, apache: undefined };
  return [
    { ...beside, title: `run: ${title} to the file, beside consul-template`, corral, goal: RUN_GOALS.render },
    ...(bare === undefined
      ? []
      : [{ ...beside, title: 'run: the same with a bare Node server', corral: bare, goal: undefined }]),
  ];
}

/** A `corral run` that does everything: it supervises, checks, registers and renders. */
async function startSupervisor(server: string, directory: string, ends: Cleanup): Promise<number> {
  const health = createServer((_request, response) => response.end()).listen(0, '127.0.0.1');
  ends.push(() => health.close());
  await once(health, 'listening');
  const { port } = health.address() as AddressInfo;
  const run = new RunningProgram(CORRAL, [
    ...[
      'run',
      '--server',
      server,
      '--service',
      'web',
      '--port',
      `${port}`,
      '--check',
      `http://127.0.0.1:${port}/health`,
      '--config',
      'shop/web',
    ],
    ...['--template', `${join(directory, 'corral.tpl')}:${join(directory, 'supervised')}`, '--', 'sleep', '3600'],
  ]);
  ends.push(() => run.stop('SIGKILL'));
  await until(
    'it is registered',
    async () => run.output,
    (output) => / registered/.test(output),
  );
  return run.pid;
}

async function measureRest(
  pids: Readonly<Record<'sidecar' | 'supervisor' | 'rival', number>>,
  ends: Cleanup,
): Promise<Figure[]> {
  const idle = new TestProcess(process.execPath, ['-e', 'setInterval(() => undefined, 1e6)'], { stdio: 'ignore' });
  ends.push(() => idle.signal('SIGTERM'));
  await delay(SETTLE_MS);
  const before = new Map(Object.values(pids).map((pid) => [pid, threadTimeUs(pid)]));
  await delay(REST_MS);
  const cpuOf = (pid: number): number => (threadTimeUs(pid) - before.get(pid)!) / REST_MS;
  return (['supervisor', 'sidecar'] as const).flatMap((role) => {
    const figure = (title: string, unit: string, corral: number, goal: Figure['goal'], rival?: number): Figure => ({
      title: `run, ${role} at rest: ${title}`,
      unit,
      corral,
      goal,
      rival,
      apache: undefined,
    });
    const above = (read: (pid: number) => number): number => read(pids[role]) - read(idle.pid);
    return [
      figure('anonymous memory above idle Node', 'MB', above(anonymousMemoryMb), RUN_GOALS.memoryMb),
      figure('resident memory above idle Node', 'MB', above(residentMemoryMb), undefined),
      figure(
        'CPU',
        'ms/s',
        cpuOf(pids[role]),
        RUN_GOALS.cpuMsPerSecond,
        role === 'sidecar' ? cpuOf(pids.rival) : undefined,
      ),
    ];
  });
}

export async function measureTemplates(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const directory = mkdtempSync(join(options.directory, 'corral-bench-run-'));
  const ends: Cleanup = [() => rmSync(directory, { recursive: true, force: true })];
  const at = (name: string): string => join(directory, name);
  try {
    const consul = await Consul.start(directory);
    ends.push(() => consul.stop());
    writeFileSync(at('corral.yaml'), 'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n');
    const { nodeArguments } = options;
    const server = await PlatformProcess.start({
      commandLine: ['serve', 'corral.yaml'],
      directory,
      nodeArguments,
      environment: ANY_PORTS,
    });
    ends.push(() => server.stop());
    const connect = `127.0.0.1:${server.clientPort}`;
    const systems = [
      corralSystem(server.url, at('ours/file')),
      consulSystem(consul, at('theirs/file')),
      await bareSystem(at('bare.log'), at('bare/file'), ends),
    ] as const;
    for (const system of systems) {
      mkdirSync(dirname(system.file));
      await Promise.all([system.value(1), system.port(1)]);
    }
    writeFileSync(at('corral.tpl'), CORRAL_TEMPLATE);
    writeFileSync(at('consul.tpl'), CONSUL_TEMPLATE);
    const template = `${at('corral.tpl')}:${systems[0].file}`;
    const sidecar = new RunningProgram(CORRAL, [
      'run',
      '--server',
      connect,
      '--config',
      'shop/web',
      '--template',
      template,
    ]);
    ends.push(() => sidecar.stop('SIGKILL'));
    const rival = consul.render(at('consul.tpl'), systems[1].file);
    await until('all have rendered', async () => systems.every(({ file }) => existsSync(file)), Boolean);

    progress(`corral run and consul-template, ${CHANGES} changes of each kind`);
    const forced = [corralSystem(server.url, systems[0].file, true), systems[1]];
    const figures = [
      ...(await measureChanges(systems, 'value', 'a changed value')),
      ...(await measureChanges(forced, 'value', 'a changed value without its preflight')),
      ...(await measureChanges(systems, 'port', 'a changed instance')),
    ];
    progress('corral run at rest');
    const supervisor = await startSupervisor(connect, directory, ends);
    return [...figures, ...(await measureRest({ sidecar: sidecar.pid, supervisor, rival }, ends))];
  } finally {
    for (const end of ends.reverse()) await end();
  }
}
