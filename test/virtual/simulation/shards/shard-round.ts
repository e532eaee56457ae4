import fc from 'fast-check';
import type { Client } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { OpCode } from '@corral/model';
import { silentLogger } from '@corral/primitives';
import { GrantLostError } from '@corral/recipes';
import { type GroupOptions, type OwnedShard, ShardGroup, ShardWorker } from '@corral/sharding';

const GROUP = 'indexer';
const SESSION_TIMEOUT_MS = 1000;
const PATIENCE_MS = 100;
/** Of a group that hashes its keys: it has one of these numbers of shards, and begins with the first. */
const SHARD_COUNTS = [6, 4, 12];
const IDS = ['w1', 'w2', 'w3'];
/** Each is judged for itself. */
export const KEYS = Array.from({ length: 12 }, (_, number) => `mailbox-${number + 10}`);
/** So long a handler takes to end after its signal. */
const END_MS = 50;

/** Something that goes wrong, or right again, for one worker; then time passes. */
export interface Incident {
  readonly kind:
    | 'cut'
    | 'silence'
    | 'heal'
    | 'suspend'
    | 'resume'
    | 'restart'
    | 'drain'
    | 'undrain'
    | 'divide anew'
    | 'isolate follower'
    | 'change leader'
    | 'step clock';
  readonly worker: number;
  readonly passMs: number;
}

/** Schedules of incidents. Many are repairs, so that shards move. */
export const schedules: fc.Arbitrary<Incident[]> = fc.array(
  fc.record({
    kind: fc.constantFrom<Incident['kind'][]>(
      ...(['cut', 'silence', 'suspend', 'isolate follower', 'change leader', 'step clock'] as const),
      ...(['restart', 'restart', 'drain', 'drain', 'undrain', 'divide anew'] as const),
      ...(['heal', 'heal', 'heal', 'resume', 'resume'] as const),
    ),
    worker: fc.nat(IDS.length - 1),
    passMs: fc.integer({ min: 10, max: 1500 }),
  }),
  { minLength: 4, maxLength: 12 },
);

/** A worker's process. */
interface Process {
  readonly id: string;
  readonly client: Client;
  /** Shards whose signal has not aborted, as far as its own events tell; and those that it was told to release, until their handlers have ended. */
  readonly owned: Set<OwnedShard>;
  isSuspended: boolean;
}

export interface ShardRoundOptions {
  /** Does harm to a client before it is used. */
  readonly sabotage?: (client: Client, round: ShardRound) => void;
  /** Ranges of keys are split and merged; otherwise keys are hashed. */
  readonly hasRanges?: boolean;
  /** The first worker, which is the controller, dies at this write. */
  readonly deadlyWrite?: number;
}

/** Some workers that divide shards while things go wrong, and a judge who sees all of them. */
export class ShardRound {
  /** Where two workers owned a key at once, or an epoch came again. */
  readonly violations: string[] = [];
  /** How often a shard got an owner. */
  acquisitions = 0;
  readonly ensemble: TestEnsemble;
  /** How often a controller, or the operator, has written. */
  writeCount = 0;
  /** Of a group that hashes its keys. */
  shardCount = SHARD_COUNTS[0]!;
  readonly #sabotage: (client: Client, round: ShardRound) => void;
  readonly #processes: Process[] = [];
  readonly #epochs = new Map<string, number>();
  readonly #hasRanges: boolean;
  #operator!: ShardGroup;

  private constructor({ deadlyWrite, hasRanges = false, sabotage = () => undefined }: ShardRoundOptions) {
    this.#hasRanges = hasRanges;
    this.#sabotage = sabotage;
    this.ensemble = new TestEnsemble(
      {},
      {
        onRequest: (type) => {
          if (type !== OpCode.multi) return;
          this.writeCount += 1;
          // The write is applied, and the controller does not hear of that.
          if (this.writeCount === deadlyWrite) this.kill('w1');
        },
      },
    );
  }

  static async open(options: ShardRoundOptions = {}): Promise<ShardRound> {
    const round = new ShardRound(options);
    const { ensemble } = round;
    const client = await ensemble.connect();
    round.#operator = new ShardGroup(client, GROUP, { wallClockMs: round.#wallClockMs });
    const shards = round.#hasRanges ? { splitAt: [KEYS[4]!, KEYS[8]!] } : round.shardCount;
    const group: GroupOptions = { shards, patienceMs: PATIENCE_MS, handoffs: { total: 2 } };
    await ensemble.result(round.#operator.create(group));
    for (const id of IDS) await round.#start(id);
    return round;
  }

  readonly #wallClockMs = (): number => this.ensemble.timers.serverClock.wallClockMs();

  async #start(id: string): Promise<void> {
    const client = await this.ensemble.connect({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
    this.#sabotage(client, this);
    const process: Process = { id, client, owned: new Set(), isSuspended: false };
    this.#processes.push(process);
    const worker = new ShardWorker(client, GROUP, { id, logger: silentLogger, wallClockMs: this.#wallClockMs });
    void worker.serve((shard) => this.#serve(process, shard));
    await this.ensemble.pass(1);
  }

  async #serve(process: Process, owner: OwnedShard): Promise<void> {
    const { fence, shard, signal } = owner;
    this.acquisitions += 1;
    for (const key of KEYS.filter(owner.hasKey)) {
      if (fence.token <= (this.#epochs.get(key) ?? 0)) this.#accuse(process, `owns ${key} at an old epoch`);
      this.#epochs.set(key, fence.token);
      for (const other of this.#ownersOf(key)) {
        // One that is suspended runs no code, and is judged when it goes on.
        if (!other.isSuspended) this.#accuse(other, `owns ${key} while ${process.id} gets it with shard ${shard}`);
      }
    }
    process.owned.add(owner);
    await new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => {
        // After a lost session, others can begin when the session is over.
        const isOrdered = signal.reason instanceof GrantLostError && signal.reason.reason === 'released';
        if (!isOrdered) process.owned.delete(owner);
        process.client.lifetime.timers.setTimeout(() => {
          process.owned.delete(owner);
          resolve();
        }, END_MS);
      });
    });
  }

  /** With each shard that has the key. */
  #ownersOf(key: string): Process[] {
    return this.#processes.flatMap((process) =>
      [...process.owned].filter(({ hasKey }) => hasKey(key)).map(() => process),
    );
  }

  #accuse({ id }: Process, deed: string): void {
    this.violations.push(`at ${this.ensemble.timers.nowMs()} ms ${id} ${deed}`);
  }

  async play(incidents: readonly Incident[]): Promise<void> {
    for (const { kind, passMs, worker } of incidents) {
      await this.#bringAbout(kind, worker);
      await this.ensemble.pass(passMs);
    }
  }

  async #bringAbout(kind: Incident['kind'], worker: number): Promise<void> {
    const { ensemble } = this;
    const id = IDS[worker]!;
    const process = this.#processes.findLast((one) => one.id === id)!;
    const { client } = process;
    switch (kind) {
      case 'cut':
      case 'silence':
        ensemble[kind](client);
        break;
      case 'heal':
        ensemble.heal(client);
        ensemble.rejoin();
        break;
      case 'suspend':
        ensemble.suspend(client);
        process.isSuspended = true;
        break;
      case 'resume':
        this.#resume(process);
        break;
      case 'restart':
        this.kill(id);
        await this.#start(id);
        break;
      case 'drain':
      case 'undrain':
        this.#operator[kind](id, { timeoutMs: 1000 }).catch(() => undefined);
        break;
      case 'divide anew':
        this.#divide(worker).catch(() => undefined);
        break;
      case 'isolate follower':
        ensemble.isolateFollowerOf(client);
        break;
      case 'change leader':
        ensemble.rejoin();
        ensemble.restart();
        break;
      case 'step clock':
        ensemble.timers.wallClockStepMs += id === 'w1' ? -3_600_000 : 60_000;
        break;
    }
  }

  /** Another number of shards; or the first range is split, or merged with the next one. */
  async #divide(which: number): Promise<void> {
    const call = { timeoutMs: 1000 };
    if (!this.#hasRanges) {
      const shards = SHARD_COUNTS[which]!;
      const { hash } = await this.#operator.plan({ shards }, call);
      await this.#operator.apply(hash, { shards }, call);
      this.shardCount = shards;
      return;
    }
    const { definition } = await this.#operator.status(call);
    if (definition.shards.kind !== 'ranges') return;
    const [first, second] = definition.shards.ranges;
    if (which === 0) await this.#operator.split({ shard: first!.shard, at: KEYS[1]! }, call);
    else if (second !== undefined) await this.#operator.merge([first!.shard, second.shard], call);
  }

  /** As `kill -9` of a worker: nothing of the process reaches the ensemble any more. */
  kill(id: string): void {
    const process = this.#processes.findLast((one) => one.id === id)!;
    this.ensemble.suspend(process.client);
    this.ensemble.silence(process.client);
    process.owned.clear();
    this.#processes.splice(this.#processes.indexOf(process), 1);
  }

  /** The first code that runs asks whether the shard is still owned, as a handler does before each step that matters. */
  #resume(process: Process): void {
    if (!process.isSuspended) return;
    process.isSuspended = false;
    for (const owner of [...process.owned]) {
      if (owner.signal.aborted) {
        process.owned.delete(owner);
        continue;
      }
      for (const key of KEYS.filter(owner.hasKey)) {
        if (this.#ownersOf(key).length > 1) this.#accuse(process, `goes on, and believes that it owns ${key}`);
      }
    }
    this.ensemble.resume(process.client);
  }

  /** Repairs everything. Returns the keys that have an owner then. */
  async recover(): Promise<string[]> {
    this.ensemble.rejoin();
    for (const process of this.#processes) {
      this.ensemble.heal(process.client);
      this.#resume(process);
    }
    for (const id of IDS) await this.ensemble.result(this.#operator.undrain(id));
    await this.ensemble.pass(10 * SESSION_TIMEOUT_MS);
    return KEYS.filter((key) => this.#ownersOf(key).length === 1);
  }

  async close(): Promise<void> {
    await this.ensemble.result(Promise.all(this.#processes.map(({ client }) => client.close())));
  }
}
