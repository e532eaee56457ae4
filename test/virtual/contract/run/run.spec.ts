/** `corral run` with fake programs, directly on the ensemble and through platforms. */
import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import { FailoverGroup } from '@corral/failover';
import { ConfigStore, publish, type PublishDocumentOptions } from '@corral/live-config';
import { UnhealthyStatusError } from '@corral/probes';
import { Mutex } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { useCliStage, type Via, VIAS } from '../cli/cli-stage.js';
import type { FakeProcess } from '../cli/fake-process.js';
import type { TestCommand } from '../cli/test-command.js';
import { canarySuite } from './canary.suite.js';
import { historySuite } from './history.suite.js';
import { INSTANCES_COPY } from './released-copies.js';
import { metricsSuite } from './metrics.suite.js';
import { reloadsSuite } from './reloads.suite.js';
import { restartsSuite } from './restarts.suite.js';
import { stallingReloadsSuite } from './stalling-reloads.suite.js';
import { subscriptionSuite } from './subscription.suite.js';
import { waitSuite } from './wait.suite.js';

const CANARY = { stages: [{ select: { labels: { track: 'canary' } }, soakMs: 600_000, gate: 'applied' }] };
const SECRET = { 'db.password': '{encrypt}hunter2' };
const BOOT_MS = 2000;
const PORTS = { a: 8001, b: 8002, c: 8003 };
const HOUR_MS = 3_600_000;

const stage = useCliStage({ testsPerCluster: 12 });
/** Names the service, the application and the files of a test. */
let name: string;
let scope: string;
/** The processes that answer their health check with an error. */
const sick = new WeakSet<FakeProcess>();

beforeEach(() => {
  name = stage.newName();
  scope = `shop/${name}`;
  // `app PORT` is a server that fails to start if the variable STATE is bad.
  stage.programs.set('app', (app) => {
    if (app.env['STATE'] === 'bad') return app.exitWith(1, `Error: cannot log in with ${app.env['DB_PASSWORD']}`);
    return stage.listeners.set(Number(app.command[1]), () => {
      if (app.exit !== undefined || stage.nowMs < app.startedAtMs + BOOT_MS) throw new Error('connect ECONNREFUSED');
      if (sick.has(app)) throw new Error('answered with status 503');
    });
  });
});

const file = (extension: string): string => stage.file(`${name}.${extension}`);
const textOf = (extension: string): string =>
  existsSync(file(extension)) ? readFileSync(file(extension), 'utf8') : '';
const stateOf = ({ process: { env, exit } }: TestCommand): string =>
  exit?.description ?? `${env['STATE']} ${env['DB_PASSWORD']}`;

/** The flags that render a template to the file `out`. */
function templateFlags(template: string, output = 'out'): string {
  writeFileSync(file('tpl'), template);
  return `--template ${file('tpl')}:${file(output)}`;
}

const store = (): ConfigStore => new ConfigStore(stage.client, { keys: stage.keys });

async function release(values: Record<string, string | number>, options: PublishDocumentOptions = {}): Promise<number> {
  await stage.result(publish(stage.client, scope, values, { keys: stage.keys, ...options }));
  return (await stage.result(store().status(scope))).lastRelease;
}

const allRun = (...releases: number[]): Promise<void> =>
  stage.becomes(async () => (await store().subscribers(scope)).map((each) => each.release), releases);

async function rejectionOf(number: number): Promise<string> {
  const read = async () => (await store().subscribers(scope)).find(({ failed }) => failed?.release === number);
  return (await stage.until(`release ${number} is rejected`, read)).failed!.error;
}

async function rollbackOf(number: number): Promise<string> {
  const { outcome, reason } = await stage.until('the rollout ends', async () => {
    const { lastRollout } = await store().status(scope);
    return lastRollout?.release === number && lastRollout;
  });
  return `${outcome}: ${reason}`;
}

async function withRegistry<T>(use: (registry: Registry) => Promise<T>): Promise<T> {
  const registry = new Registry(stage.client);
  return use(registry).finally(() => registry.close());
}

const readStatuses = async (): Promise<string[]> =>
  (await withRegistry((registry) => registry.instances(name))).map(({ id, status }) => `${id} ${status}`).sort();
const statuses = (): Promise<string[]> => stage.result(readStatuses());
const registered = (...expected: string[]): Promise<void> => stage.becomes(readStatuses, expected);

const addInstance = (id: string): Promise<unknown> =>
  stage.result(new Registry(stage.newClient()).register({ service: name, id, address: '127.0.0.1', port: 1 }));

const run = (via: Via, line: string): TestCommand =>
  stage.start(
    via,
    `run ${via === 'ensemble' && line.includes('--config') ? `--key-file ${stage.keyFile}` : ''} ${line}`,
  );

const serve = (via: Via, id: keyof typeof PORTS, flags = ''): TestCommand =>
  run(
    via,
    `--service ${name} --id ${id} --address 127.0.0.1 --port ${PORTS[id]} --check /health ${flags} -- app ${PORTS[id]}`,
  );

it.each(VIAS)(
  'corral run through the %s lets its environment win, and reports a change that this hides',
  async (via) => {
    jest.replaceProperty(process, 'env', { ...process.env, STATE: 'deployed' });
    await release({ state: 'one', ...SECRET });
    const a = serve(via, 'a', `--config ${scope} --env`);
    await allRun(1);
    expect(await rejectionOf(await release({ state: 'two', ...SECRET }))).toContain('without STATE in its environment');
    await stage.pass(5000);
    expect([a.processes.length, a.process.env['STATE'], (await store().status(scope)).release]).toEqual([
      1,
      'deployed',
      2,
    ]);
    jest.restoreAllMocks();
  },
);

describe.each(VIAS)('corral run through the %s, while an instance is drained,', (via) => {
  /** Starts the replicas on release 2, drains `a`, and returns a function that counts the starts of each. */
  async function drainedAmong(...ids: (keyof typeof PORTS)[]) {
    await release({ state: 'one', ...SECRET });
    await release({ state: 'two', ...SECRET });
    const replicas = ids.map((id) => serve(via, id, `--config ${scope} --env --drain 1000`));
    await registered(...ids.map((id) => `${id} UP`));
    await allRun(...ids.map(() => 2));
    stage.start(via, `service drain ${name} a`);
    await registered('a DRAINING', ...ids.slice(1).map((id) => `${id} UP`));
    return async () => {
      await stage.pass(60_000);
      return replicas.map(({ processes }) => processes.length);
    };
  }

  it('restarts the others, and that one when it is enabled', async () => {
    const starts = await drainedAmong('a', 'b', 'c');
    await release({ state: 'three', ...SECRET });
    expect([await starts(), await statuses()]).toEqual([
      [1, 2, 2],
      ['a DRAINING', 'b UP', 'c UP'],
    ]);
    stage.start(via, `service enable ${name} a`);
    await allRun(3, 3, 3);
  });

  it('ends a wait when those that serve have the release', async () => {
    const starts = await drainedAmong('a', 'b', 'c');
    const command = stage.start(via, `config set ${scope} state=three --wait`);
    await starts();
    expect(command.stdout).toContain('applied by 2 of 2 subscribers; not counted while drained: a');
    expect(command.exitCode).toBe(0);
  });

  it('does not restart the last one that serves', async () => {
    const starts = await drainedAmong('a', 'b');
    await release({ state: 'three', ...SECRET });
    expect(await starts()).toEqual([1, 1]);
    const { reached, summary } = await stage.result(store().acknowledgement(scope, 3));
    expect([reached, summary]).toEqual([
      false,
      expect.stringContaining('no other replica would serve during a restart of b'),
    ]);
    stage.start(via, `service enable ${name} a`);
    await allRun(3, 3);
  });

  it.each([
    ['a rollback', () => store().rollback(scope, 1, { author: 'ann' })],
    [
      'an emergency',
      () =>
        store().publish({
          scope,
          changes: [],
          emergency: 'the password is revoked',
          edits: [{ name: 'state', text: 'three' }],
        }),
    ],
  ])('restarts the last one that serves for %s', async (_, repair) => {
    const starts = await drainedAmong('a', 'b');
    await stage.result<unknown>(repair());
    expect(await starts()).toEqual([1, 2]);
  });
});

describe.each(VIAS)('corral run through the %s', (via) => {
  /** A canary and another instance, both on release 1. */
  async function twoInstances(): Promise<[TestCommand, TestCommand]> {
    await release({ state: 'one', ...SECRET });
    const flags = `--config ${scope} --env --drain 1000`;
    const both: [TestCommand, TestCommand] = [serve(via, 'a', `${flags} --label track=canary`), serve(via, 'b', flags)];
    await registered('a UP', 'b UP');
    await allRun(1, 1);
    return both;
  }

  it('registers a process once it is healthy, and deregisters it when it exits', async () => {
    const a = serve(via, 'a');
    await stage.pass(BOOT_MS - 100);
    expect(await statuses()).toEqual([]);
    await stage.pass(500);
    expect(await statuses()).toEqual(['a UP']);
    a.process.exitWith(3);
    await stage.pass(100);
    expect([a.exitCode, await statuses()]).toEqual([3, []]);
  });

  it('marks it as down after three failed checks, and as up after two good ones', async () => {
    const a = serve(via, 'a', '--check-interval 1000');
    await registered('a UP');
    const seen: string[] = [];
    await stage.pass(300);
    for (const isSick of [true, true, false, true, true, true, false, false]) {
      if (isSick) sick.add(a.process);
      else sick.delete(a.process);
      await stage.pass(1000);
      seen.push(...(await statuses()));
    }
    expect(seen.join().replaceAll('a ', '')).toBe('UP,UP,UP,UP,UP,DOWN,DOWN,UP');
  });

  it('neither fails a check at the status 429, nor ends its failure', async () => {
    serve(via, 'a', '--check-interval 1000');
    await registered('a UP');
    const seen: string[] = [];
    for (const status of [429, 503, 429, 200]) {
      stage.listeners.set(PORTS.a, () => {
        if (status !== 200) throw new UnhealthyStatusError('a', status);
      });
      await stage.pass(10_000);
      seen.push(...(await statuses()));
    }
    expect(seen).toEqual(['a UP', 'a DOWN', 'a DOWN', 'a UP']);
  });

  it('drains for --drain before it signals the process, unless it is signalled again', async () => {
    const [a, b] = [serve(via, 'a', '--drain 8000'), serve(via, 'b', '--drain 8000')];
    await registered('a UP', 'b UP');
    for (const each of [a, b]) each.signal('SIGTERM');
    await stage.pass(1000);
    expect(await statuses()).toEqual(['a DRAINING', 'b DRAINING']);
    b.signal('SIGTERM');
    await stage.pass(100);
    expect([b.exitCode, await statuses()]).toEqual([143, ['a DRAINING']]);
    await stage.pass(6800);
    expect(a.process.signals).toEqual([]);
    await stage.pass(200);
    expect([a.exitCode, await statuses()]).toEqual([143, []]);
  });

  it('restarts instances one at a time, each when the one before is healthy again', async () => {
    await release({ state: 'one', ...SECRET });
    const flags = `--config ${scope} --env --drain 1000`;
    const all = [serve(via, 'a', flags), serve(via, 'b', flags), serve(via, 'c', flags)];
    await allRun(1, 1, 1);
    await registered('a UP', 'b UP', 'c UP');
    const upCounts: number[] = [];
    void (async () => {
      const known = new Map<string, string>();
      for await (const update of new Registry(stage.newClient()).watch(name)) {
        for (const id of update.kind === 'delta' ? update.removed : []) known.delete(id);
        const written = update.kind === 'delta' ? [...update.added, ...update.updated] : update.instances;
        for (const { id, status } of written) known.set(id, status);
        upCounts.push([...known.values()].filter((status) => status === 'UP').length);
      }
    })();
    await release({ state: 'two', ...SECRET });
    await stage.until('all have restarted', () => all.every(({ processes }) => processes.length === 2));
    await allRun(2, 2, 2);
    expect([Math.min(...upCounts), all.map(stateOf)]).toEqual([2, ['two hunter2', 'two hunter2', 'two hunter2']]);
  });

  it('registers each start of the program as a new incarnation', async () => {
    const incarnations = async () =>
      (await stage.result(withRegistry((registry) => registry.instances(name)))).map((each) => each.incarnation);
    await release({ state: 'one' });
    const a = serve(via, 'a', `--config ${scope} --env`);
    await registered('a UP');
    const first = await incarnations();
    const subscribers = await stage.result(store().subscribers(scope));
    expect(subscribers.map((each) => each.incarnation)).toEqual(first);
    sick.add(a.process);
    await registered('a DOWN');
    expect(await incarnations()).toEqual(first);
    await allRun(await release({ state: 'two' }));
    const both = [...first, ...(await incarnations())];
    expect([both, new Set(both).size]).toEqual([[expect.any(String), expect.any(String)], 2]);
  });

  it('holds the restart lock for longer than a session or a lease lasts', async () => {
    await release({ state: 'one' });
    const both = [
      serve(via, 'a', `--config ${scope} --env --drain 50000`),
      serve(via, 'b', `--config ${scope} --env --drain 50000`),
    ];
    await allRun(1, 1);
    await release({ state: 'two' });
    await stage.pass(45_000);
    expect((await statuses()).map((each) => each.slice(2)).sort()).toEqual(['DRAINING', 'UP']);
    expect(both.map(({ process }) => process.signals)).toEqual([[], []]);
  });

  it('acknowledges a release only after --min-healthy', async () => {
    await release({ state: 'one' });
    serve(via, 'a', `--config ${scope} --env --min-healthy 6000`);
    await stage.pass(BOOT_MS + 5900);
    expect((await stage.result(store().subscribers(scope))).filter((each) => each.release === 1)).toEqual([]);
    await allRun(1);
  });

  it('stops a bad release at the canary, with the error of the program and without its secret', async () => {
    const [a, b] = await twoInstances();
    const bad = await release({ state: 'bad', ...SECRET }, { rollout: CANARY });
    expect(await rollbackOf(bad)).toMatch(
      /^rolled-back: a rejected it .*exited with code 1.*Error: cannot log in with \*\*\*/,
    );
    expect([stateOf(a), stateOf(b), b.processes.length]).toEqual(['one hunter2', 'one hunter2', 1]);
  });

  it.each<[string, (app: FakeProcess) => void, RegExp]>([
    ['crashes', (app) => app.exitWith(1, 'out of order'), /exited with code 1.*out of order/],
    ['turns unhealthy', (app) => sick.add(app), /health check fails .*503/],
  ])('rejects a candidate after its acknowledgement, if the process %s', async (_how, fail, error) => {
    const [a] = await twoInstances();
    const fragile = await release({ state: 'fragile', ...SECRET }, { rollout: CANARY });
    await allRun(fragile, 1);
    fail(a.process);
    expect(await rollbackOf(fragile)).toMatch(error);
    await stage.becomes(() => stateOf(a), 'one hunter2');
    await registered('a UP', 'b UP');
  });

  it('reloads by a signal, and keeps the file if validation, rendering or the reload fails', async () => {
    await release({ size: '1m' });
    stage.programs.set('validate', (validator) => {
      const isValid = !readFileSync(validator.command[1]!, 'utf8').includes('huge');
      validator.exitWith(isValid ? 0 : 1, `invalid value in ${validator.command[1]}`);
    });
    const loaded: string[] = [];
    stage.programs.set('proxy', (proxy) => {
      proxy.handlers.SIGHUP = () => {
        loaded.push(textOf('out'));
        if (textOf('out') === 'taken') proxy.output.add('[emerg] bind() failed\n');
      };
    });
    const flags = `--config ${scope} ${templateFlags('{{ config.size }}')} --validate "validate {}" --reload SIGHUP`;
    const proxy = run(via, `${flags} -- proxy`);
    await allRun(1);
    expect(await rejectionOf(await release({ size: 'huge' }, { force: true }))).toContain(
      `invalid value in ${file('out')}`,
    );
    expect(await rejectionOf(await release({ other: 1 }, { force: true }))).toContain(
      'undefined variable: config.size',
    );
    expect(await rejectionOf(await release({ size: 'taken' }, { force: true }))).toContain('[emerg] bind() failed');
    expect([textOf('out'), statSync(file('out')).mode & 0o777]).toEqual(['1m', 0o600]);
    await allRun(await release({ size: '2m' }));
    expect([loaded, proxy.processes.length]).toEqual([['taken', '1m', '2m'], 1]);
  });

  describe('with a validator', () => {
    let validations: number;
    let isBroken: boolean;
    const template = () =>
      `{% if services.${name}x.size > 1 %}?{% endif %}{{ config.state }}{% if config.lists %}{{ services.${name} | map: 'id' | join | prepend: ' ' }}{% endif %}`;

    async function startProxy(flags = '--reload none'): Promise<TestCommand> {
      [validations, isBroken] = [0, false];
      stage.programs.set('validate', (validator) => {
        validations += 1;
        const isEmpty = readFileSync(validator.command[1]!, 'utf8').endsWith(' ');
        validator.exitWith(isEmpty || isBroken ? 1 : 0, 'no servers are inside upstream');
      });
      await release({ state: 'one' });
      const line = `--config ${scope} ${templateFlags(template())} --validate "validate {}" ${flags}`;
      const proxy = run(via, `${line} -- app ${PORTS.a}`);
      await allRun(1);
      return proxy;
    }

    it('applies a rejected release as soon as its instances change, also if the release in force does not list them', async () => {
      await startProxy();
      expect(await rejectionOf(await release({ state: 'two', lists: 1 }, { force: true }))).toContain('no servers');
      await stage.pass(200_000);
      // The refresh after this change drops the watches that the run no longer needs.
      await stage.result(
        new Registry(stage.newClient()).register({ service: `${name}x`, address: '127.0.0.1', port: 1 }),
      );
      await stage.pass(1000);
      await addInstance('a');
      await stage.pass(1000);
      expect(textOf('out')).toBe('two a');
      await allRun(2);
    });

    it('tries a rejected release again with growing pauses, until it passes', async () => {
      await startProxy();
      isBroken = true;
      await rejectionOf(await release({ state: 'two' }, { force: true }));
      await stage.pass(120_000);
      expect(validations).toBeGreaterThanOrEqual(8);
      expect(validations).toBeLessThanOrEqual(11);
      isBroken = false;
      await stage.pass(61_000);
      const validationsUntilThen = validations;
      await stage.pass(120_000);
      expect([textOf('out'), validations]).toEqual(['two', validationsUntilThen]);
    });

    it('does not reject a release for instances that left while it waited for its turn to restart', async () => {
      await startProxy('');
      const registry = new Registry(stage.newClient());
      const instance = await stage.result(registry.register({ service: name, id: 'a', address: '127.0.0.1', port: 1 }));
      const turn = await stage.result(new Mutex(stage.newClient(), `/locks/restart.shop.${name}`).acquire());
      await release({ state: 'two', lists: 1 });
      await stage.pass(1000);
      await stage.result(instance.leave());
      await stage.pass(1000);
      await stage.result(turn.release());
      await allRun(2);
      await addInstance('b');
      await stage.becomes(() => textOf('out'), 'two b');
    });
  });

  it('renders as a sidecar, and restores the file if the reload fails', async () => {
    await release({ state: 'good' });
    serve(via, 'a', '--tag blue');
    serve(via, 'b');
    await registered('a UP', 'b UP');
    stage.programs.set('reload', (reload) => reload.exitWith(textOf('out').includes('bad') ? 1 : 0, textOf('out')));
    const template = `{{ config.state }} {{ groups.${name}.active.address | default: 'none' }} {{ services.${name} | tagged: 'blue' | map: 'id' | join }}`;
    const sidecar = run(via, `--config ${scope} ${templateFlags(template)} --reload reload`);
    await stage.becomes(() => textOf('out'), 'good none a');
    const group = new FailoverGroup(stage.newClient(), name, { id: 'db-1', address: '127.0.0.2:5432' });
    void group.run(async ({ signal }) => void (await once(signal, 'abort')));
    await stage.becomes(() => textOf('out'), 'good 127.0.0.2:5432 a');
    expect(await rejectionOf(await release({ state: 'bad' }, { force: true }))).toBe(
      'reload exited with code 1: bad 127.0.0.2:5432 a',
    );
    expect(textOf('out')).toBe('good 127.0.0.2:5432 a');
    expect(await stage.stop(sidecar)).toBe(0);
  });

  it('applies a release after the leader has restarted', async () => {
    const [a, b] = await twoInstances();
    stage.ensemble.restart();
    await stage.pass(3000);
    const next = await release({ state: 'two', ...SECRET });
    await allRun(next, next);
    expect([stateOf(a), stateOf(b)]).toEqual(['two hunter2', 'two hunter2']);
  });

  it('keeps the process running without servers, and starts from the local copy', async () => {
    await release({ state: 'one', ...SECRET });
    await addInstance('db');
    const template = `{{ config.state }} {{ services.${name} | map: 'id' | join }}`;
    const copy = `--config ${scope} --local-copy ${file('copy')}`;
    const start = () => run(via, `${copy} --env ${templateFlags(template)} -- app ${PORTS.a}`);
    const first = start();
    await allRun(1);
    await stage.withoutServers(via, async () => {
      await stage.pass(30_000);
      expect([stateOf(first), first.processes.length]).toEqual(['one hunter2', 1]);
      expect(await stage.stop(first)).toBe(143);
      const init = run(via, `${copy} --once ${templateFlags(template, 'once')}`);
      expect([await stage.exitOf(init), textOf('once')]).toEqual([0, 'one db']);
      const second = start();
      await stage.pass(2900);
      expect(second.processes).toEqual([]);
      await stage.until('it runs again', () => second.processes.length > 0, 10_000);
      expect(stateOf(second)).toBe('one hunter2');
    });
  });

  it('logs the beginning and the end of an outage once', async () => {
    await release({ state: 'one' });
    const a = serve(via, 'a', `--config ${scope} ${templateFlags(`{{ services.${name}.size }}`)} --reload none`);
    await allRun(1);
    const count = (text: string): number => a.stderr.split(text).length - 1;
    await stage.withoutEnsemble(async () => {
      await stage.pass(40_000);
      expect([count('may be stale'), count('current again')]).toEqual([1, 0]);
      expect(count('failed to renew')).toBe(via === 'platform' ? 1 : 0);
    });
    await stage.pass(30_000);
    expect([count('may be stale'), count('current again')]).toEqual([1, 1]);
  });

  it('gives up after --wait without servers and without a local copy', async () => {
    await stage.withoutServers(via, async () => {
      const a = serve(via, 'a', `--config ${scope} --env --wait 7000`);
      await stage.pass(6900);
      expect(a.exitCode).toBeUndefined();
      await stage.until('it gives up', () => a.exitCode, 3500);
      expect([a.exitCode, a.processes]).toEqual([125, []]);
      expect(a.stderr).toMatch(/got no configuration within 7000 ms: .*reachable.*; use --local-copy/);
    });
  });
});

describe.each(VIAS)('the registration of corral run through the %s', (via) => {
  it('keeps its registration while its wall clock steps', async () => {
    const a = serve(via, 'a');
    await registered('a UP');
    const first = await stage.result(withRegistry((registry) => registry.instances(name)));
    for (const stepMs of [HOUR_MS, -2 * HOUR_MS]) {
      a.host.wallClockOffsetMs += stepMs;
      await stage.pass(20_000);
    }
    // A second registration would have another time.
    expect(await stage.result(withRegistry((registry) => registry.instances(name)))).toEqual(first);
  });

  it.each(['frozen', 'cut off'])('loses its registration while it is %s, and registers again', async (fault) => {
    const a = serve(via, 'a');
    await registered('a UP');
    if (fault === 'frozen') a.host.freeze();
    else stage.cluster.cutOff(a.host);
    await stage.pass(5000);
    expect(await statuses()).toEqual(['a UP']);
    await registered();
    a.host.resume();
    stage.cluster.heal(a.host);
    await registered('a UP');
    expect([a.processes.length, a.process.signals]).toEqual([1, []]);
  });
});

describe.each(VIAS)('a job under corral run through the %s', (via) => {
  it('saves the local copy of a job that ends at once, so that its next run survives an outage', async () => {
    await release({ state: 'one' });
    const states: unknown[] = [];
    stage.programs.set('job', (job) => {
      states.push(job.env['STATE']);
      job.exitWith(0);
    });
    const runJob = () => stage.exitOf(run(via, `--config ${scope} --local-copy ${file('copy')} --env -- job`));
    expect(await runJob()).toBe(0);
    await stage.withoutServers(via, async () => expect(await runJob()).toBe(0));
    expect(states).toEqual(['one', 'one']);
  });
});

describe('a canary', () => canarySuite(stage));
describe('the evidence of a program', () => metricsSuite(stage));
describe('reloads', () => reloadsSuite(stage));
describe('reloads that stall or fail', () => stallingReloadsSuite(stage));
describe('restarts of replicas', () => restartsSuite(stage));
describe('--wait for a release', () => waitSuite(stage));
describe('the history and the list of releases', () => historySuite(stage));
describe('config.subscribe', () => subscriptionSuite(stage));

describe('corral run', () => {
  it('starts from the instances that release 14f5a8b7 saved', async () => {
    mkdirSync(file('copy'));
    writeFileSync(`${file('copy')}/instances.json`, INSTANCES_COPY);
    const flags = `--local-copy ${file('copy')} --once ${templateFlags('{{ services.released[0].endpoint }}')}`;
    await stage.withoutServers('platform', async () => {
      expect([await stage.exitOf(run('platform', flags)), textOf('out')]).toEqual([0, '127.0.0.1:1']);
    });
  });

  it('keeps its local copy, with encrypted secrets, when it switches from --server to --url', async () => {
    await release({ state: 'one', ...SECRET });
    const flags = `--config ${scope} --local-copy ${file('copy')}`;
    expect(await stage.exitOf(run('ensemble', `${flags} --once --file ${file('json')}`))).toBe(0);
    await stage.withoutServers('platform', async () => {
      const switched = run('platform', `${flags} --env --key-file ${stage.keyFile} -- app ${PORTS.a}`);
      await stage.until('it runs', () => switched.processes.length > 0);
      expect(stateOf(switched)).toBe('one hunter2');
    });
  });

  it('does not register another process that answers on its port, and waits for it to stop', async () => {
    stage.listeners.set(PORTS.a, () => undefined);
    const refused = serve('platform', 'a');
    await stage.pass(31_000);
    expect([await stage.exitOf(refused), refused.processes]).toEqual([125, []]);
    expect(refused.stderr).toContain(`another process answers on port ${PORTS.a}`);
    serve('platform', 'a');
    await stage.pass(10_000);
    stage.listeners.delete(PORTS.a);
    await registered('a UP');
  });

  it('stops if its token may not register', async () => {
    const denied = stage.start(
      'platform',
      `run --service ${name} --address 127.0.0.1 --port 1 --check none -- app 1`,
      'guest',
    );
    expect([await stage.exitOf(denied), denied.stderr]).toEqual([125, expect.stringContaining('failed to register')]);
    expect(denied.process.exit).toBeDefined();
  });

  it.each(['crash', 'freeze'] as const)('keeps its lease at another platform after a %s', async (fault) => {
    serve('platform', 'a');
    await registered('a UP');
    const first = await stage.result(withRegistry((registry) => registry.instances(name)));
    stage.platforms[0]![fault]();
    await stage.pass(30_000);
    expect(await stage.result(withRegistry((registry) => registry.instances(name)))).toEqual(first);
  });

  it.each(VIAS)('keeps the last list for 30 s if the %s returns without instances, as from a backup', async (via) => {
    const registry = new Registry(stage.client);
    await stage.result(registry.registerStatic({ service: name, id: 'a', address: '127.0.0.1', port: 1 }));
    const proxy = run(via, `${templateFlags(`{{ services.${name}.size }}`)} --reload none`);
    await stage.becomes(() => textOf('out'), '1');
    await stage.withoutServers(via, () => stage.pass(20_000));
    await stage.until('it is current again', () => proxy.stderr.includes('are current again'));
    await stage.result(registry.deregisterStatic(name, 'a'));
    await stage.pass(10_000);
    expect(textOf('out')).toBe('1');
    await stage.pass(21_000);
    expect(textOf('out')).toBe('0');
  });

  it('retries a failed reload for a change of instances, with growing pauses, until it succeeds', async () => {
    const reloadsAtMs: number[] = [];
    stage.listeners.set(9000, () => undefined);
    run('ensemble', `${templateFlags(`{{ services.${name}.size }}`)} --reload http://127.0.0.1:9000/reload`);
    await stage.becomes(() => textOf('out'), '0');
    stage.listeners.set(9000, () => {
      if (textOf('out') !== '1') return;
      if (reloadsAtMs.push(stage.nowMs) <= 5) throw new Error('answered with status 500');
    });
    await addInstance('a');
    await stage.until('the first reload fails', () => reloadsAtMs.length > 0);
    expect(textOf('out')).toBe('0');
    await stage.becomes(() => textOf('out'), '1');
    const pausesMs = reloadsAtMs.slice(1).map((atMs, i) => atMs - reloadsAtMs[i]!);
    expect(pausesMs).toHaveLength(5);
    expect(Math.min(...pausesMs)).toBeGreaterThanOrEqual(500);
    expect(pausesMs.at(-1)).toBeGreaterThan(4 * pausesMs[0]!);
  });

  it('updates the instances of a starting program that needs one to become healthy', async () => {
    await release({ a: 1 });
    stage.programs.set('check', (check) => check.exitWith(textOf('out') === '1' ? 0 : 1));
    const flags = `--config ${scope} ${templateFlags(`{{ services.${name}.size }}`)} --reload none --check-command check`;
    const early = run('ensemble', `${flags} -- app ${PORTS.a}`);
    await stage.pass(3000);
    expect([textOf('out'), await stage.result(store().subscribers(scope))]).toEqual(['0', []]);
    await addInstance('late');
    await allRun(1);
    expect(await stage.stop(early)).toBe(143);
  });

  it('gives up on a program that is not healthy within --health-timeout', async () => {
    await release({ state: 'one' });
    const a = serve('ensemble', 'a', `--config ${scope} --env --health-timeout 1500`);
    expect(await stage.exitOf(a)).toBe(125);
    expect(a.process.endedAtMs! - a.process.startedAtMs).toBeCloseTo(1600);
    expect(a.stderr).toContain('not healthy within 1500 ms (connect ECONNREFUSED)');
  });
});
