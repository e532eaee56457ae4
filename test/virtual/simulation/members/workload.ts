import { CreateFlag } from '@corral/model';
import { type Answer, type MultiPart, type Request, statIn, type Write } from './requests.js';
import type { SentRequest } from '../checkers/answers.js';
import type { Prng } from '../../../harness/prng.js';

const REGISTERS = ['/a', '/b', '/c'];
const LOCKS = ['/lock', '/a/lock'];

/** How often a client sends each kind of request. */
export interface WorkloadMix {
  readonly reads: number;
  readonly writes: number;
  readonly ephemerals: number;
  readonly syncs: number;
  readonly multis: number;
  /** The probability that a read sets a watch. */
  readonly watching: number;
}

export function drawWorkloadMix(prng: Prng): WorkloadMix {
  return {
    reads: prng.between(1, 6),
    writes: prng.between(1, 6),
    ephemerals: prng.between(0, 4),
    syncs: prng.between(0, 2),
    multis: prng.between(0, 2),
    watching: prng.pick([0, 0.2, 0.5, 0.8]),
  };
}

/** Draws the requests of one client. There are few znodes, so that clients conflict. */
export class Workload {
  readonly #name: string;
  readonly #prng: Prng;
  readonly #mix: WorkloadMix;
  /** The version of each znode that the client has seen last. */
  readonly #versions = new Map<string, number>();
  #values = 0;

  constructor(name: string, prng: Prng, appetite: WorkloadMix) {
    this.#name = name;
    this.#prng = prng;
    this.#mix = appetite;
  }

  /** Remembers versions for later requests. */
  noteAnswer({ request }: SentRequest, { body }: Answer): void {
    const stat = statIn(body);
    if ('path' in request && stat !== undefined) this.#versions.set(request.path, stat.version);
  }

  /** Requests to be sent without waiting for answers. */
  burst(): Request[] {
    const count = this.#prng.pick([1, 1, 2, 3, 5]);
    return Array.from({ length: count }, () => this.#some()).flat();
  }

  #some(): Request[] {
    const { reads, writes, ephemerals, syncs, multis } = this.#mix;
    const draw = this.#prng.next() * (reads + writes + ephemerals + syncs + multis);
    if (draw < reads) return [this.#read()];
    if (draw < reads + writes) return [this.#write(this.#prng.pick(REGISTERS))];
    if (draw < reads + writes + ephemerals) return [this.#ephemeral()];
    if (draw < reads + writes + ephemerals + syncs) return this.#syncedRead();
    return [this.#multi()];
  }

  #read(): Request {
    const kind = this.#prng.pick(['getData', 'exists', 'getChildren2'] as const);
    return { kind, path: this.#prng.pick([...REGISTERS, ...LOCKS]), watch: this.#prng.chance(this.#mix.watching) };
  }

  #syncedRead(): Request[] {
    const path = this.#prng.pick(REGISTERS);
    return [
      { kind: 'sync', path },
      { kind: 'getData', path, watch: false },
    ];
  }

  #write(path: string): Write {
    const draw = this.#prng.next();
    if (draw < 0.35) return { kind: 'create', path, data: this.#value(), flags: CreateFlag.persistent };
    if (draw < 0.45) return { kind: 'delete', path, version: this.#version(path) };
    return { kind: 'setData', path, data: this.#value(), version: this.#version(path) };
  }

  /** An ephemeral: a lock, or a place in a queue. */
  #ephemeral(): Write {
    const draw = this.#prng.next();
    if (draw < 0.5) {
      return { kind: 'create', path: this.#prng.pick(LOCKS), data: this.#name, flags: CreateFlag.ephemeral };
    }
    if (draw < 0.6) return { kind: 'delete', path: this.#prng.pick(LOCKS), version: -1 };
    return {
      kind: 'create',
      path: `${this.#prng.pick(REGISTERS)}/n-`,
      data: this.#name,
      flags: CreateFlag.ephemeralSequential,
    };
  }

  /** A multi on two unrelated znodes. */
  #multi(): Request {
    const [one, other] = this.#prng.shuffled(REGISTERS) as [string, string];
    const first: MultiPart = this.#prng.chance(0.5)
      ? { kind: 'check', path: one, version: this.#version(one) }
      : this.#write(one);
    return { kind: 'multi', parts: [first, this.#write(other)] };
  }

  #version(path: string): number {
    return this.#prng.chance(0.5) ? -1 : (this.#versions.get(path) ?? 0);
  }

  #value(): string {
    this.#values += 1;
    return `${this.#name}.${String(this.#values)}`;
  }
}
