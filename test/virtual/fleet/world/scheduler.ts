import type { TestHost } from '@corral/client/testing';
import type { Dice } from './dice.js';
import { isOpen } from './interval.js';
import type { Replica } from './plan.js';
import { describeProcess, isNest, isRaw, isSupervised, type Machine, type Process } from './process.js';
import type { Program } from './program.js';
import type { World } from './world.js';

/** Kubernetes sends SIGKILL this long after SIGTERM. */
const GRACE_PERIOD_MS = 30_000;
export const POD_PORT = 8080;

export interface ProcessStart {
  readonly world: World;
  readonly process: Process;
  readonly host: TestHost;
  readonly dice: Dice;
  /** Ends the process at once. */
  readonly exit: () => void;
}

/** A started process, with whatever connects it to Corral. */
export interface Launched {
  /** Absent while `corral run` has not started one. */
  readonly program: Program | undefined;
  /** Handles SIGTERM: shuts down gracefully, and then exits. */
  stop(): void;
}

/** A process that runs, with what can happen to it. The next process of its replica starts `downMs` after its end. */
export interface LiveProcess {
  readonly replica: Replica;
  readonly process: Process;
  readonly host: TestHost;
  readonly launched: Launched;
  /** Whether the process can tell Corral that it leaves. */
  readonly canLeave: boolean;
  readonly ended: Promise<unknown>;
  kill(downMs: number, death?: Process['death']): void;
  stop(downMs: number): void;
}

/** Keeps one process in each replica, as Kubernetes does. A replica stays on its machine, and waits while that is down. */
export class Scheduler {
  /** Every process of the run, oldest first. */
  readonly started: LiveProcess[] = [];
  readonly #world: World;
  readonly #launch: (start: ProcessStart) => Launched;
  readonly #dice: Dice;
  readonly #replicas = new Set<Replica>();
  #replicaCount = 0;

  constructor(world: World, launch: (start: ProcessStart) => Launched) {
    this.#world = world;
    this.#launch = launch;
    this.#dice = world.dice.fork();
  }

  get replicas(): Replica[] {
    return [...this.#replicas];
  }

  /** The processes that run and are not shutting down. */
  get live(): LiveProcess[] {
    return this.started.filter(({ process }) => isOpen(process.life) && process.leavingAtMs === Infinity);
  }

  get isComplete(): boolean {
    return (
      this.live.length === this.#replicas.size &&
      this.started.filter(({ process }) => isOpen(process.life)).length === this.#replicas.size
    );
  }

  liveOf(replica: Replica): LiveProcess | undefined {
    return this.live.find((each) => each.replica === replica);
  }

  /** Whether the readiness probe of the replica's pod succeeds now. */
  isReady(replica: Replica): boolean {
    return this.liveOf(replica)?.launched.program?.readiness === 'ok';
  }

  /** Adds a replica like this one, with a name of its own. */
  addLike(replica: Replica, changes: Partial<Replica> = {}): Replica {
    const name = `${replica.application}-n${this.#replicaCount + 1}`;
    return this.add({ ...replica, name, processName: undefined, address: undefined, ...changes });
  }

  add(replica: Replica): Replica {
    const number = ++this.#replicaCount;
    const { machines } = this.#world;
    this.#replicas.add(replica);
    this.#world.spawn(this.#keep(replica, machines[(number - 1) % machines.length]!, number, this.#dice.fork()));
    return replica;
  }

  /** Removes a replica for good, and resolves when its process has ended. */
  async remove(replica: Replica, how: 'kill' | 'stop' = 'stop'): Promise<void> {
    const live = this.liveOf(replica);
    const last = this.started.findLast((each) => each.replica === replica);
    this.#replicas.delete(replica);
    live?.[how](0);
    await last?.ended;
  }

  async #keep(replica: Replica, machine: Machine, number: number, dice: Dice): Promise<void> {
    const world = this.#world;
    let downMs = dice.between(0, 10) * 100;
    for (let count = 1; ; count += 1) {
      await world.sleep(downMs);
      await world.until(() => !isOpen(machine.downtimes.at(-1)), Infinity);
      if (!this.#replicas.has(replica)) return;
      downMs = await this.#run(replica, this.#describe(replica, machine, number, count), dice);
    }
  }

  #describe(replica: Replica, machine: Machine, number: number, count: number): Process {
    const { keepsName, processName, sendsIncarnation, transport, ...template } = replica;
    const { nowMs, plan, truth } = this.#world;
    const serial = truth.processes.length + 1;
    const registersItself = isSupervised(replica) || isNest(replica);
    const place = plan.hasPodAddresses
      ? { address: replica.address ?? `127.0.${3 + (serial >> 8)}.${serial & 255}`, port: POD_PORT }
      : { address: machine.address, port: 9000 + number };
    return {
      ...template,
      ...place,
      transport,
      machine,
      replica: replica.name,
      name: processName ?? (keepsName ? replica.name : `${replica.name}-${count}`),
      incarnation: registersItself || (isRaw(replica) && !sendsIncarnation) ? undefined : `i${serial}`,
      life: this.#world.fromNow(),
      leavingAtMs: Infinity,
      registeredAtMs: isSupervised(replica) ? nowMs : Infinity,
      revokedAtMs: Infinity,
      fitness: [],
      runs: [],
      rejections: [],
      illnesses: [],
      cutOffs: [],
      drains: [],
    };
  }

  /** Resolves at the end of the process, with the time until the next. */
  #run(replica: Replica, process: Process, dice: Dice): Promise<number> {
    const world = this.#world;
    const host = world.newHost(dice);
    const canLeave = replica.sendsIncarnation || !isRaw(replica);
    const log = (what: string): void => world.log(`  ${describeProcess(process)} ${what}`);
    world.truth.processes.push(process);
    world.count('processes');
    const traits = [
      process.registers && `at ${process.address}:${process.port} on ${process.machine.name}`,
      'track' in process.labels && 'with the canary label',
      process.hasProfile && 'with the profile',
    ];
    log(['starts', ...traits.filter(Boolean)].join(' '));
    let nextDownMs = dice.between(200, 4000);
    let onEnded!: (downMs: number) => void;
    const ended = new Promise<number>((resolve) => (onEnded = resolve));
    const exit = (): void => {
      if (!isOpen(process.life)) return;
      process.life.toMs = world.nowMs;
      launched.program?.end();
      world.cluster.crash(host);
      onEnded(nextDownMs);
    };
    const launched = this.#launch({ world, process, host, dice: dice.fork(), exit });
    const kill = (downMs: number, death: Process['death'] = 'killed'): void => {
      if (!isOpen(process.life)) return;
      nextDownMs = downMs;
      process.death = death;
      log(death === 'vanished' ? 'vanishes without closing its sockets' : `is ${death}`);
      if (isOpen(process.runs.at(-1))) process.runs.at(-1)!.crashedBy = 'environment';
      if (death !== 'killed') world.cluster.cutOff(host);
      exit();
    };
    const stop = (downMs: number): void => {
      if (!canLeave) return kill(downMs);
      nextDownMs = downMs;
      log('gets SIGTERM');
      process.leavingAtMs = world.nowMs;
      launched.stop();
      world.cluster.clock.setTimeout(() => kill(downMs), GRACE_PERIOD_MS);
    };
    this.started.push({ canLeave, ended, host, kill, launched, process, replica, stop });
    return ended;
  }
}
