/**
 * nginx in front of a Python, a NestJS and a Spring Boot service, each with a canary and a stable instance, on three members. Calls of up to
 * 3 s run throughout. The JVMs cost more than all the rest, so only `npm run soak` adds them, with `WITH_SPRING=1`.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { Client } from '@corral/client';
import { ConfigStore, publish } from '@corral/live-config';
import { ANY_PORTS, PlatformProcess } from '../../../system/e2e/platform/platform-process.js';
import { until } from '../../../harness/until.js';
import { needsJavaCompiler, needsMaven, PYTHON, whyNoFile } from '../../programs/foreign/support/tools.js';
import { type RunningProgram, takeFreePorts, ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { buildSpring, nest, NGINX, nginx, type Placement, type Program, python, spring } from './programs.js';
import { PROMETHEUS, Prometheus } from './prometheus.js';
import { ask, Traffic } from './traffic.js';

const HAS_SPRING = process.env['WITH_SPRING'] === '1';
/** The drain must cover a reload of nginx and the longest call. The default of `corral run`, 5 s, is too short for a busy machine. */
const DRAIN_MS = Number(process.env['DRAIN_MS'] ?? 15_000);
const BACKENDS = [python, nest, ...(HAS_SPRING ? [spring] : [])];
const PROGRAMS = [nginx, ...BACKENDS];
const PORTS = { first: 26_000, last: 26_099 };
const WAIT_MS = 300_000;

jest.setTimeout(2 * WAIT_MS);

interface Instance extends Placement {
  readonly program: Program;
  readonly running: RunningProgram;
}

const started: Instance[] = [];
let directory: string;
let ensemble: ProcessEnsemble;
let connect: string;
let platform: PlatformProcess;
let client: Client;
let prometheus: Prometheus;
let traffic: Traffic;
let proxies: Instance[];
let backends: Instance[];

/** Polls with pauses, because the programs need the cores. A timeout shows their logs. */
async function eventually<T>(what: string, probe: () => T | Promise<T>, fits: (seen: T) => boolean): Promise<T> {
  return until(what, () => delay(250).then(probe), fits, WAIT_MS).catch((cause: Error) => {
    throw new Error(`${cause.message}\n${logs()}`);
  });
}

const logs = (): string => started.map(({ id, running }) => `== ${id}\n${running.output.slice(-2500)}`).join('\n');

const valuesOf = (program: Program, greeting: string, workers: number | string) => ({
  greeting,
  workers,
  ...(program === nginx && { backends: BACKENDS.map(({ name }) => name) }),
});

/** Starts a canary and a stable instance of each program, and resolves when they answer. */
async function startInstances(programs: readonly Program[], generation: number): Promise<Instance[]> {
  const from = started.length;
  for (const program of programs) {
    for (const track of ['canary', 'stable'] as const) {
      const id = `${program.name}-${track}-${generation}`;
      const [port = 0] = await takeFreePorts(PORTS, 1);
      const placement = {
        id,
        track,
        port,
        directory: join(directory, id),
        connect,
        platformUrl: platform.url,
        drainMs: DRAIN_MS,
      };
      mkdirSync(placement.directory);
      started.push({ ...placement, program, running: program.start(placement) });
    }
  }
  const instances = started.slice(from);
  await untilServed('one', instances);
  return instances;
}

async function untilServed(greeting: string, instances: readonly Instance[]): Promise<void> {
  for (const { id, port } of instances) {
    await eventually(
      `${id} serves "${greeting}"`,
      () => ask(port, '/work'),
      (served) => served.greeting === greeting,
    );
  }
}

async function untilScraped(): Promise<void> {
  const ids = backends.map(({ id }) => id).sort();
  await eventually(
    'Prometheus scrapes the backends',
    () => prometheus.scraped(),
    (seen) => seen.join() === ids.join(),
  );
}

function expectNoFailure(): void {
  const failures = traffic.failures.splice(0);
  if (failures.length > 0)
    throw new Error(`${failures.length} calls failed:\n${failures.slice(0, 20).join('\n')}\n${logs()}`);
}

const requirements = [
  needsCorral,
  () => whyNoFile(NGINX, 'nginx') ?? whyNoFile(PROMETHEUS, 'prometheus') ?? whyNoFile(PYTHON, 'python3'),
  ...(HAS_SPRING ? [needsJavaCompiler, needsMaven] : []),
];

describeWith('programs with and without Corral code', requirements, () => {
  beforeAll(async () => {
    if (HAS_SPRING) buildSpring();
    directory = mkdtempSync(join(tmpdir(), 'corral-any-process-'));
    ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
    connect = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join();
    platform = await PlatformProcess.start({ commandLine: ['platform', '--server', connect], environment: ANY_PORTS });
    client = await Client.connect({ connect, sessionTimeoutMs: 30_000 });
    for (const program of PROGRAMS) await publish(client, `shop/${program.name}`, valuesOf(program, 'one', 512));
    prometheus = new Prometheus(directory, platform.url);
    proxies = await startInstances([nginx], 1);
    backends = await startInstances(BACKENDS, 1);
    for (const { port } of proxies) {
      for (const { id, program } of backends) {
        await eventually(
          `nginx reaches ${id}`,
          () => ask(port, `/${program.name}/work`),
          (served) => served.id === id,
        );
      }
    }
    traffic = new Traffic(
      proxies.map(({ port }) => port),
      BACKENDS.map(({ name }) => name),
    );
  });

  afterAll(async () => {
    await traffic?.stop();
    await Promise.all([
      ...started.map(({ running }) => running.stop('SIGKILL')),
      prometheus?.stop(),
      platform?.stop('SIGKILL'),
    ]);
    await client?.close();
    await ensemble?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  it('are found by Prometheus', untilScraped);

  it('fail no request while the leader and every backend are replaced', async () => {
    const leader = await ensemble.leader();
    await ensemble.stopMember(leader, 'SIGKILL');
    await ensemble.startMember(leader);
    const old = backends;
    backends = await startInstances(BACKENDS, 2);
    const isReached = ({ id }: Instance): boolean => proxies.every(({ port }) => traffic.hasReached(port, id));
    await eventually('all instances get calls', () => [...old, ...backends].every(isReached), Boolean);
    await Promise.all(old.map(({ running }) => running.stop()));
    await untilScraped();
    expectNoFailure();
  });

  it('stop a bad release at the canary, with their own error', async () => {
    const instances = [...proxies, ...backends];
    const stable = instances.filter(({ track }) => track === 'stable');
    const answers = () => Promise.all(stable.map(({ port }) => ask(port, '/work')));
    const before = await answers();
    const stages = [
      { select: { labels: { track: 'canary' } }, soakMs: WAIT_MS, gate: 'applied', gateTimeoutMs: WAIT_MS },
    ];
    for (const program of PROGRAMS) {
      await publish(client, `shop/${program.name}`, valuesOf(program, 'bad', 'many'), {
        rollout: { stages },
        force: true,
      });
    }
    for (const { complaint, name } of PROGRAMS) {
      const status = () => new ConfigStore(client).status(`shop/${name}`);
      const { lastRollout } = await eventually(
        `the rollout of ${name} ends`,
        status,
        (seen) => seen.lastRollout !== undefined,
      );
      expect(lastRollout).toMatchObject({ outcome: 'rolled-back', stage: 0, reason: expect.stringMatching(complaint) });
    }
    await untilServed('one', instances);
    // The same processes answer: none has been restarted, or has even tried the release.
    expect(await answers()).toEqual(before);
    for (const { program, running } of instances.filter(({ track }) => track === 'canary')) {
      await eventually(
        'the canary logs the error',
        () => running.output,
        (output) => program.complaint.test(output),
      );
    }
    for (const { program, running } of stable) expect(running.output).not.toMatch(program.complaint);
    expectNoFailure();
  });

  it('all serve a good release, and fail no request while they reload or restart', async () => {
    for (const program of PROGRAMS) await publish(client, `shop/${program.name}`, valuesOf(program, 'two', 256));
    await untilServed('two', [...proxies, ...backends]);
    await traffic.stop();
    expectNoFailure();
    expect([...traffic.greetings].sort()).toEqual(['one', 'two']);
    process.stderr.write(`${traffic.count} calls through nginx\n`);
  });
});
