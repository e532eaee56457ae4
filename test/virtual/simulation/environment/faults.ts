import type { ServerId } from '@corral/primitives';
import type { Member } from './simulated-member.js';
import type { Connection, Network } from './network.js';
import type { Prng } from '../../../harness/prng.js';
import type { Timeline } from './timeline.js';
import type { Trace } from './trace.js';

/** How often each kind of fault happens in a run. */
export interface FaultMix {
  /** Mean time between two faults. */
  readonly intervalMs: number;
  readonly crashes: number;
  readonly cuts: number;
  readonly partitions: number;
  readonly pauses: number;
  readonly slowDisks: number;
  readonly failingDisks: number;
  readonly wipes: number;
}

/** Each kind of fault is absent from some runs and frequent in others, which produces rare combinations. */
export function drawFaultMix(prng: Prng): FaultMix {
  const weight = (): number => (prng.chance(0.3) ? 0 : prng.between(1, 10));
  return {
    intervalMs: prng.between(80, 1500),
    crashes: weight() + 1,
    cuts: weight(),
    partitions: weight(),
    pauses: weight(),
    slowDisks: weight(),
    failingDisks: prng.chance(0.5) ? 0 : prng.between(1, 3),
    wipes: prng.chance(0.5) ? 0 : prng.between(1, 3),
  };
}

export interface FaultPorts {
  readonly timeline: Timeline;
  readonly prng: Prng;
  readonly trace: Trace;
  readonly members: readonly Member[];
  readonly network: Pick<Network<unknown>, 'cutOff' | 'restoreAll'> & {
    readonly connections: readonly Connection<unknown>[];
    cut(connection: Connection<unknown>): void;
  };
  /** Whether the members for which `has` returns true are a quorum. */
  readonly isQuorum: (has: (serverId: ServerId) => boolean) => boolean;
}

/** Injects faults until it is stopped, then repairs everything. */
export class Faults {
  readonly #ports: FaultPorts;
  readonly #mix: FaultMix;
  #isOver = false;
  #wipeCount = 0;
  /** A member that lost its disk, until it is synchronized again. The others keep theirs in that time. */
  #withoutDisk: Member | undefined;

  constructor(ports: FaultPorts, weather: FaultMix) {
    this.#ports = ports;
    this.#mix = weather;
  }

  get withoutDisk(): Member | undefined {
    return this.#withoutDisk;
  }

  start(): void {
    this.#next();
  }

  /** Starts stopped members, resumes paused ones and reconnects partitions. */
  stop(): void {
    const { members, network, trace } = this.#ports;
    trace.add(() => 'the faults are over');
    this.#isOver = true;
    network.restoreAll();
    for (const member of members) {
      member.setDiskDelay(0.4);
      member.resume();
      member.start();
    }
  }

  #next(): void {
    const { timeline, prng } = this.#ports;
    timeline.after(this.#mix.intervalMs * 2 * prng.next(), () => {
      if (this.#isOver) return;
      if (this.#withoutDisk?.serves !== undefined) this.#withoutDisk = undefined;
      this.#injectFault();
      this.#next();
    });
  }

  #injectFault(): void {
    const { prng } = this.#ports;
    const { crashes, cuts, partitions, pauses, slowDisks, failingDisks, wipes } = this.#mix;
    const kinds: (readonly [number, () => void])[] = [
      [
        crashes,
        () => {
          this.#crash(prng.pick(this.#ports.members));
        },
      ],
      [
        cuts,
        () => {
          this.#cut();
        },
      ],
      [
        partitions,
        () => {
          this.#partition();
        },
      ],
      [
        pauses,
        () => {
          this.#pause();
        },
      ],
      [
        slowDisks,
        () => {
          this.#slowDisk();
        },
      ],
      [
        failingDisks,
        () => {
          prng.pick(this.#ports.members).failNextSync();
        },
      ],
      [
        wipes,
        () => {
          this.#wipe();
        },
      ],
      [
        1,
        () => {
          this.#crashAll();
        },
      ],
    ];
    let draw = prng.next() * kinds.reduce((sum, [weight]) => sum + weight, 0);
    for (const [weight, happen] of kinds) {
      draw -= weight;
      if (draw < 0) {
        happen();
        return;
      }
    }
  }

  #crash(member: Member): void {
    const { prng } = this.#ports;
    member.crash();
    this.#later(prng.chance(0.5) ? prng.between(1, 100) : prng.between(100, 2000), () => {
      member.start();
    });
  }

  #crashAll(): void {
    for (const member of this.#ports.members) this.#crash(member);
  }

  #cut(): void {
    const { network, prng, trace } = this.#ports;
    const { connections } = network;
    if (connections.length === 0) return;
    const connection = prng.pick(connections);
    trace.add(() => `the connection of ${String(connection.opener)} to ${String(connection.accepter)} breaks`);
    network.cut(connection);
  }

  /** Partitions the ensemble: between a group and the rest, in one direction or both. */
  #partition(): void {
    const { members, network, prng, trace } = this.#ports;
    const mixed = prng.shuffled(members).map(({ serverId }) => serverId);
    const side = mixed.slice(0, prng.between(1, mixed.length - 1));
    const rest = mixed.slice(side.length);
    const directions = prng.pick(['both', 'out', 'in']);
    trace.add(() => `partition of ${side.join(',')} from ${rest.join(',')}: ${directions}`);
    for (const one of side) {
      for (const other of rest) {
        if (directions !== 'in') network.cutOff(one, other);
        if (directions !== 'out') network.cutOff(other, one);
      }
    }
    this.#later(prng.between(50, 2500), () => {
      network.restoreAll();
    });
  }

  #pause(): void {
    const { members, prng, trace } = this.#ports;
    const member = prng.pick(members);
    trace.add(() => `${String(member.serverId)} stands still`);
    member.pause();
    this.#later(prng.between(20, 1500), () => {
      member.resume();
    });
  }

  #slowDisk(): void {
    const { members, prng } = this.#ports;
    const member = prng.pick(members);
    member.setDiskDelay(prng.between(5, 300));
    this.#later(prng.between(200, 3000), () => {
      member.setDiskDelay(0.4);
    });
  }

  /** A member loses its disk, whatever else happens: a crash, a partition, an election. The others must be a quorum with data. */
  #wipe(): void {
    const { prng, trace, members, isQuorum } = this.#ports;
    const member = prng.pick(members);
    const hasData = new Set(members.filter(({ disk }) => disk.epochs.currentEpoch > 0).map(({ serverId }) => serverId));
    if (
      this.#withoutDisk !== undefined ||
      !isQuorum((serverId) => serverId !== member.serverId && hasData.has(serverId))
    )
      return;
    this.#wipeCount += 1;
    const isCorrupt = this.#wipeCount % 2 === 0 && member.disk.quarantine !== undefined;
    trace.add(() => `${String(member.serverId)} ${isCorrupt ? 'finds its tree corrupt' : 'loses its disk'}`);
    this.#withoutDisk = member;
    member.crash();
    if (isCorrupt) member.disk.quarantine?.();
    else member.disk.wipe();
    this.#later(prng.between(1, 300), () => {
      member.start();
    });
  }

  #later(delayMs: number, run: () => void): void {
    this.#ports.timeline.after(delayMs, () => {
      if (!this.#isOver) run();
    });
  }
}
