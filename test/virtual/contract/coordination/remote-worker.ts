/** A worker of shards without Corral's libraries, as a program in any language is one. */
import type { HostClock } from '@corral/timing';
import type { GrpcApi, GrpcMessages } from '../support/grpc-client.js';
import type { HttpApi } from '../support/http-api.js';
import type { ShardJournal } from './shard-journal.js';

export interface AssignedShard {
  readonly shard: string;
  readonly role: string;
  readonly epoch: number;
  /** Goes back as it came. */
  readonly keys: object;
}

/** What the platform answers to a worker. */
export interface WorkerLease {
  readonly leaseId: string;
  readonly revision: string;
  readonly fence: { readonly path: string };
  readonly shards: readonly AssignedShard[];
}

/** How a worker reaches the platform. */
export interface WorkerTransport {
  join(request: object): Promise<WorkerLease>;
  /** `undefined`: the lease has ended. `waitMs`: how long it may wait for another assignment. */
  report(leaseId: string, report: object, waitMs: number): Promise<WorkerLease | undefined>;
  leave(leaseId: string): Promise<unknown>;
}

/** HTTP, each request at the next platform. */
export function overHttp(group: string, platforms: readonly HttpApi[]): WorkerTransport {
  let asked = 0;
  const send = async (method: string, path: string, body?: object): Promise<WorkerLease | undefined> => {
    const platform = platforms[(asked += 1) % platforms.length]!;
    const answer = await platform.send(method, `/v1/sharding/${group}/workers${path}`, body);
    if (answer.status < 300) return answer.body as WorkerLease;
    if (answer.status === 404) return undefined;
    throw new Error(JSON.stringify(answer.body));
  };
  return {
    join: async (request) => (await send('POST', '', request))!,
    report: (leaseId, report, waitMs) => send('PUT', `/${leaseId}/report`, { ...report, waitMs }),
    leave: (leaseId) => send('DELETE', `/${leaseId}`),
  };
}

const NOT_FOUND = 5;

/** GRPC, with a stream that tells when there is something new. */
export function overGrpc(group: string, api: GrpcApi, clock: HostClock): WorkerTransport {
  let changed = (): void => undefined;
  let change = Promise.resolve();
  const renew = (): void => {
    change = new Promise((resolve) => (changed = resolve));
  };
  const follow = async (assignments: GrpcMessages): Promise<void> => {
    // It ends with the test.
    for (;;) await assignments.next().then(() => changed());
  };
  return {
    join: async (request) => {
      const lease = (await api.call('Join', { group, ...request })) as WorkerLease;
      follow(api.open('WatchAssignment', { group, leaseId: lease.leaseId })).catch(() => undefined);
      return lease;
    },
    report: async (leaseId, report, waitMs) => {
      await Promise.race([change, clock.sleep(waitMs)]);
      renew();
      try {
        return (await api.call('Report', { group, leaseId, ...report })) as WorkerLease;
      } catch (error) {
        if ((error as { code?: number }).code === NOT_FOUND) return undefined;
        throw error;
      }
    },
    leave: (leaseId) => api.call('Leave', { group, leaseId }),
  };
}

const TTL_MS = 5000;
const WAIT_MS = 500;
/** Its work ends so long after it has looked at the time. */
const STEP_MS = 20;

/** Serves what it is assigned, as long as its lease lasts by its own clock. */
export class RemoteWorker {
  readonly #serving = new Map<string, AssignedShard>();
  readonly #stopGuard: () => void;
  #lease: WorkerLease | undefined;
  #endsAtMs = 0;
  #isCutOff = false;
  #isDraining = false;

  constructor(
    readonly id: string,
    private readonly api: WorkerTransport,
    private readonly journal: ShardJournal,
    private readonly clock: HostClock,
  ) {
    this.#stopGuard = clock.every(STEP_MS, () => this.#endLost());
    void this.#run();
  }

  /** For the writes of its work. */
  get fence(): { readonly path: string; readonly token: number } {
    const [shard] = this.#serving.values();
    return { path: this.#lease!.fence.path, token: shard!.epoch };
  }

  get leaseId(): string {
    return this.#lease!.leaseId;
  }

  /** Nothing of it reaches a platform any more, and it goes on with its work as long as it may. */
  cutOff(): void {
    this.#isCutOff = true;
  }

  /** Leaves in order, when other workers have its shards. */
  drain(): void {
    this.#isDraining = true;
  }

  async #run(): Promise<void> {
    while (!this.#isCutOff) {
      const askedAtMs = this.clock.nowMs();
      try {
        this.#lease = await this.#ask();
        if (this.#isCutOff) return;
        this.#endsAtMs = this.#lease === undefined ? 0 : askedAtMs + TTL_MS;
        this.#obey();
        if (this.#isDraining && this.#serving.size === 0) {
          await this.api.leave(this.#lease!.leaseId);
          return;
        }
      } catch {
        // The platform is away.
        await this.clock.sleep(WAIT_MS);
      }
    }
  }

  #ask(): Promise<WorkerLease | undefined> {
    const { id } = this;
    if (this.#lease === undefined) return this.api.join({ id, ttlMs: TTL_MS });
    const { leaseId, revision } = this.#lease;
    const report = { revision, shards: [...this.#serving.values()], isDraining: this.#isDraining };
    return this.api.report(leaseId, report, WAIT_MS);
  }

  #obey(): void {
    const assigned = new Map((this.#lease?.shards ?? []).map((shard) => [shard.shard, shard]));
    for (const [shard, { epoch }] of this.#serving) if (assigned.get(shard)?.epoch !== epoch) this.#end(shard);
    for (const shard of assigned.values()) {
      if (this.#serving.has(shard.shard)) continue;
      this.#serving.set(shard.shard, shard);
      this.journal.begins(this.id, shard.shard, shard.epoch);
    }
  }

  #endLost(): void {
    if (this.clock.nowMs() >= this.#endsAtMs) for (const shard of this.#serving.keys()) this.#end(shard);
  }

  #end(shard: string): void {
    this.#serving.delete(shard);
    this.journal.ends(this.id, shard);
  }

  stop(): void {
    this.cutOff();
    this.#stopGuard();
  }
}
