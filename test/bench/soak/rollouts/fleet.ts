import { Client } from '@corral/client';
import { ConfigStore, publish } from '@corral/live-config';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { PlatformProcess } from '../../../system/e2e/platform/platform-process.js';
import { DEFAULT_PORT_RANGE, ProcessEnsemble, RunningProgram, takeFreePorts } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { SOAK_MS } from './faults.js';
import { FleetProcess } from './fleet-process.js';

export const SCOPE = 'shop/web';
const COUNT_PER_KIND = 10;
const CLI = 'apps/cli/bin/corral.js';
const SETTLE_MS_MAX = 180_000;
const STAGES = [{ select: { labels: { track: 'canary' } }, soakMs: SOAK_MS, gate: 'applied' }];
const RUN_FLAGS = [
  ...['--service', 'web', '--address', '127.0.0.1', '--check', '/', '--check-interval', '500', '--wait', '120s'],
  ...['--config', SCOPE, '--env', '--drain', '200', '--min-healthy', '300'],
  ...['--validate', `sh -c 'test "$FAULT" != replica-fails-validation'`],
];

/** Three members, two platforms, ten replicas under `corral run --url` and ten NestJS services. The first of each ten is a canary. */
export class Fleet {
  readonly processes: FleetProcess[] = [];
  readonly platforms: PlatformProcess[] = [];
  #ensemble: ProcessEnsemble | undefined;
  #client: Client | undefined;
  #platformPorts: readonly number[] = [];

  get #connect(): string {
    return this.#ensemble!.clientPorts.map((port) => `127.0.0.1:${port}`).join();
  }

  get #urls(): string {
    return this.#platformPorts.map((port) => `http://127.0.0.1:${port}`).join();
  }

  async start(version: string): Promise<void> {
    this.#ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
    await this.#ensemble.leader();
    this.#platformPorts = await takeFreePorts(DEFAULT_PORT_RANGE, 2);
    for (const index of [0, 1]) await this.#startPlatform(index);
    this.#client = await Client.connect(this.#connect);
    await publish(this.#client, SCOPE, { version, fault: 'none' });
    const policy = { strategies: { canary: { stages: STAGES } }, requiredStrategy: 'canary' };
    await new ConfigStore(this.#client).setPolicy('shop', policy);
    for (let index = 0; index < COUNT_PER_KIND; index += 1) await this.#addPair(index);
    await this.untilAllServe(version);
  }

  /** Starts a command through the platforms. */
  corral(...words: string[]): RunningProgram {
    return new RunningProgram(CLI, words, { CORRAL_URL: this.#urls });
  }

  async restartPlatform(index: number, signal: NodeJS.Signals): Promise<void> {
    await this.platforms[index]!.stop(signal);
    await this.#startPlatform(index);
  }

  served(): Promise<(string | undefined)[]> {
    return Promise.all(this.processes.map((each) => each.served()));
  }

  async untilAllServe(version: string): Promise<void> {
    const others = async (): Promise<string[]> =>
      (await this.served()).flatMap((each, i) => (each === version ? [] : [`${this.processes[i]!.name}: ${each}`]));
    await until(`all serve ${version}`, () => slowly(others), isEmpty, SETTLE_MS_MAX);
  }

  /** A canary that is still restarting would miss the next release, which would then prove nothing. */
  async untilAllSubscribe(): Promise<void> {
    const store = new ConfigStore(this.#client!);
    const missing = async (): Promise<string[]> => {
      const [{ release }, subscribers] = await Promise.all([store.status(SCOPE), store.subscribers(SCOPE)]);
      const ready = subscribers.filter((each) => each.release === release && each.failed === undefined);
      return this.processes.map(({ name }) => name).filter((name) => !ready.some((each) => each.instanceId === name));
    };
    await until('all subscribe to the stable release', () => slowly(missing), isEmpty, SETTLE_MS_MAX);
  }

  async stop(): Promise<void> {
    await Promise.all([
      ...this.processes.map((each) => each.stop()),
      ...this.platforms.map((each) => each.stop('SIGKILL')),
    ]);
    await this.#client?.close();
    await this.#ensemble?.stop();
  }

  async #startPlatform(index: number): Promise<void> {
    this.platforms[index] = await PlatformProcess.start({
      commandLine: ['platform', '--server', this.#connect],
      environment: {
        CORRAL_PLATFORM_HTTP_PORT: String(this.#platformPorts[index]),
        CORRAL_PLATFORM_GRPC_PORT: '0',
        CORRAL_PLATFORM_DNS_PORT: '0',
      },
    });
  }

  async #addPair(index: number): Promise<void> {
    const [replicaPort = 0, nestPort = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 2);
    const [replica, nest, isCanary] = [`replica-${index}`, `nest-${index}`, index === 0];
    const track = isCanary ? 'canary' : 'stable';
    const program = [process.execPath, fileURLToPath(new URL('replica.js', import.meta.url)), String(replicaPort)];
    const flags = ['--id', replica, '--port', String(replicaPort), '--label', `track=${track}`, ...RUN_FLAGS];
    const service = [this.#connect, nest, String(nestPort), track];
    const pair = [
      new FleetProcess(replica, replicaPort, isCanary, () => this.corral('run', ...flags, '--', ...program)),
      new FleetProcess(
        nest,
        nestPort,
        isCanary,
        () => new RunningProgram('test/dist/bench/soak/rollouts/nest-service.js', service),
      ),
    ];
    this.processes.push(...pair);
    // Twenty starts at once would starve the ensemble on a small machine.
    await Promise.all(pair.map(({ runs }) => runs[0]!.untilOutput(/^runs /m)));
  }
}

const isEmpty = (list: readonly unknown[]): boolean => list.length === 0;

/** `until` asks again at once, which would load twenty processes. */
const slowly = async <T>(probe: () => Promise<T>): Promise<T> => delay(200).then(probe);
