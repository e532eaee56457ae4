import type { TestHost } from '@corral/client/testing';
import { describeProcess, isOpen, isRaw, isSupervised, type Process } from '../truth/truth.js';
import type { Dice } from '../../platform/dice.js';
import type { Replica } from './plan.js';
import { GrpcProtocol } from './subscribers/grpc.js';
import { HttpProtocol } from './subscribers/http.js';
import { startLibrary, startRemote } from './subscribers/library.js';
import { RawSubscriber } from './subscribers/raw.js';
import { startRun } from './subscribers/run.js';
import type { Subscriber, SubscriberStart } from './subscribers/subscriber.js';
import type { World } from './world.js';

/** A process that runs, with the faults that it can suffer. */
export interface LiveProcess {
  readonly process: Process;
  readonly host: TestHost;
  readonly subscriber: Subscriber;
  /** Whether it can tell Corral that it leaves. */
  readonly canLeave: boolean;
  /** The next process of its replica starts `downMs` after its end. */
  kill(downMs: number): void;
  stop(downMs: number): void;
}

/** Keeps one process in each replica, as an orchestrator does. */
export class Fleet {
  readonly #world: World;
  readonly #tokenFile: string;
  readonly #live = new Map<Replica, LiveProcess>();

  /** `tokenFile` holds the team's secret. */
  constructor(world: World, tokenFile: string) {
    this.#world = world;
    this.#tokenFile = tokenFile;
    for (const replica of world.plan.replicas) world.spawn(this.#keep(replica, world.dice.fork()));
  }

  /** Those that are not shutting down. */
  get live(): LiveProcess[] {
    return [...this.#live.values()].filter(({ process }) => isOpen(process.life) && process.leavingAtMs === Infinity);
  }

  get isComplete(): boolean {
    return this.live.length === this.#world.plan.replicas.length;
  }

  async #keep(replica: Replica, dice: Dice): Promise<never> {
    let downMs = dice.between(0, 1000);
    for (let count = 1; ; count += 1) {
      await this.#world.sleep(downMs);
      downMs = await this.#run(replica, count, dice);
    }
  }

  /** Resolves at the end of the process, with the time until the next. */
  #run(replica: Replica, count: number, dice: Dice): Promise<number> {
    const world = this.#world;
    const { application, keepsName, labels, name, sendsIncarnation, transport } = replica;
    const unnamed: Process = {
      ...{ application, labels, transport, name: keepsName ? name : `${name}-${count}`, incarnation: undefined },
      ...{ life: world.fromNow(), leavingAtMs: Infinity, runs: [], rejections: [], illnesses: [], cutOffs: [] },
    };
    const canLeave = sendsIncarnation || !isRaw(unnamed);
    const process = { ...unnamed, incarnation: canLeave && !isSupervised(unnamed) ? `i${count}` : undefined };
    const host = world.newHost(dice);
    const log = (what: string): void => world.log(`  ${describeProcess(process)} ${what}`);
    world.truth.processes.push(process);
    log(`starts${'track' in labels ? ' with the canary label' : ''}`);
    return new Promise((resolve) => {
      let nextDownMs = dice.between(200, 4000);
      const exit = (): void => {
        if (!isOpen(process.life)) return;
        subscriber.program?.end();
        process.life.toMs = world.nowMs;
        world.cluster.crash(host);
        resolve(nextDownMs);
      };
      const subscriber = this.#start({ world, process, host, urls: world.drawUrls(dice), exit });
      const kill = (downMs: number): void => {
        nextDownMs = downMs;
        log('is killed');
        if (isOpen(process.runs.at(-1))) process.runs.at(-1)!.crashedBy = 'environment';
        exit();
      };
      const stop = (downMs: number): void => {
        if (!canLeave) return kill(downMs);
        nextDownMs = downMs;
        log('shuts down gracefully');
        process.leavingAtMs = world.nowMs;
        subscriber.stop();
      };
      this.#live.set(replica, { canLeave, host, kill, process, stop, subscriber });
    });
  }

  #start(start: SubscriberStart): Subscriber {
    switch (start.process.transport) {
      case 'library':
        return startLibrary(start);
      case 'remote':
        return startRemote(start);
      case 'poll':
      case 'stream':
        return new RawSubscriber(start, new HttpProtocol(start));
      case 'grpc':
        return new RawSubscriber(start, new GrpcProtocol(start));
      case 'run-direct':
      case 'run-remote':
        return startRun(start, this.#tokenFile);
    }
  }
}
