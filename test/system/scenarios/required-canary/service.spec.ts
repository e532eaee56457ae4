/** Twenty processes in a namespace that requires a canary. `CANARY_RELEASES` is the number of bad releases; the soak run makes 50. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '@corral/client';
import { ConfigStore, publish, type ScopeStatus } from '@corral/live-config';
import { Registry } from '@corral/registry';
import { ANY_PORTS, PlatformProcess } from '../../e2e/platform/platform-process.js';
import { until } from '../../../harness/until.js';
import { RunningProgram, ProcessEnsemble } from '../../../harness/index.js';

const FAULTS = ['invalid', 'crash', 'unhealthy', 'late-crash'];
const RELEASES = Array.from(
  { length: Number(process.env['CANARY_RELEASES'] ?? FAULTS.length) },
  (_, i) => FAULTS[i % FAULTS.length]!,
);
const IDS = Array.from({ length: 20 }, (_, i) => `web-${i + 1}`);
const SCOPE = 'shop/web';
/** A failure ends a stage at once, so only a good release waits for the soak time. It is far above what a health check needs. */
const STAGES = [
  { select: { percent: 5 }, soakMs: 20_000, gate: 'healthy', gateTimeoutMs: 60_000 },
  { select: { percent: 50 }, soakMs: 0, gate: 'applied' },
];

const directory = mkdtempSync(join(tmpdir(), 'corral-canary-'));
/** All processes that each instance has had; the last one is running. */
const processes = new Map<string, RunningProgram[]>(IDS.map((id) => [id, []]));
const platforms: PlatformProcess[] = [];
let ensemble: ProcessEnsemble;
let connect: string;
let client: Client;
let store: ConfigStore;
let registry: Registry;
let isOver = false;

/** Restarts the instance whenever it ends, as systemd or Kubernetes does. */
function supervise(id: string): void {
  const program = new RunningProgram('test/dist/system/scenarios/required-canary/service.js', [connect, id]);
  processes.get(id)!.push(program);
  void program.ended().then(() => isOver || supervise(id));
}

async function untilAllRun(release: number): Promise<void> {
  const runs = (id: string): boolean =>
    processes
      .get(id)!
      .at(-1)!
      .lines.findLast((line) => line.startsWith('runs')) === `runs ${release}`;
  await until(
    `all instances are healthy on release ${release}`,
    () => Promise.all([store.acknowledgement(SCOPE, release), store.subscribers(SCOPE), registry.instances('web')]),
    ([{ acknowledged }, subscribers, instances]) =>
      acknowledged === IDS.length &&
      subscribers.every((one) => one.release === release && one.failed === undefined) &&
      instances.filter(({ health }) => health === 'passing').length === IDS.length &&
      IDS.every(runs),
    180_000,
  );
}

/** Publishes a release without asking for a rollout, and resolves when the required rollout has ended. */
async function release(fault: string): Promise<ScopeStatus> {
  // Without force, the preflight would run every validator, and the test counts the validators that get a release.
  const made = (await publish(client, SCOPE, { fault }, { force: true })).release.release;
  return until(
    'the rollout ends',
    () => store.status(SCOPE),
    ({ lastRollout }) => lastRollout?.release === made,
    150_000,
  );
}

beforeAll(async () => {
  ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
  await ensemble.leader();
  connect = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join();
  const file = join(directory, 'platform.yaml');
  writeFileSync(file, 'platform:\n  gates:\n    healthy: { kind: registry, service: web }\n');
  for (const _ of [1, 2])
    platforms.push(
      await PlatformProcess.start({ commandLine: ['platform', file, '--server', connect], environment: ANY_PORTS }),
    );
  client = await Client.connect(connect);
  store = new ConfigStore(client);
  registry = new Registry(client);
  await publish(client, SCOPE, { fault: 'none' });
  await store.setPolicy('shop', { strategies: { canary: { stages: STAGES } }, requiredStrategy: 'canary' });
  IDS.forEach(supervise);
  await untilAllRun(1);
}, 400_000);

afterAll(async () => {
  isOver = true;
  await Promise.all([...[...processes.values()].flat(), ...platforms].map((program) => program.stop('SIGKILL')));
  await registry?.close();
  await client?.close();
  await ensemble?.stop();
  rmSync(directory, { recursive: true });
});

it.each(RELEASES)(
  'a release with the fault %s does not get past the first stage',
  async (fault) => {
    const { lastRollout, lastRelease } = await release(fault);
    expect(lastRollout).toMatchObject({ outcome: 'rolled-back', stage: 0 });
    await untilAllRun(1);
    const reached = IDS.filter((id) => processes.get(id)!.some(({ lines }) => lines.includes(`got ${lastRelease}`)));
    expect(reached).toHaveLength(Math.ceil(IDS.length * 0.05));
  },
  400_000,
);

it('a good release reaches all instances', async () => {
  const { lastRollout, lastRelease } = await release('harmless');
  expect(lastRollout?.outcome).toBe('completed');
  await untilAllRun(lastRelease);
}, 400_000);
