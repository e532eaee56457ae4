/** A host whose instances are keys with leases in etcd. All its keep-alives share one stream, as in etcd's own client. */
import { setTimeout as delay } from 'node:timers/promises';
import type { LeaseTimes } from '../clients.js';
import { Host, type Lease } from '../host.js';
import type { LiveService } from '../service.js';
import type { Channel, Stream } from './channel.js';
import {
  deleteRequest,
  grantRequest,
  KEEP_ALIVE_PATH,
  keepAliveMessage,
  putRequest,
  readKeepAlive,
  revokeRequest,
} from './messages.js';

/**
 * etcd's client opens a broken stream of keep-alives again after this time. It also asks the member to end the stream if there is no
 * leader.
 */
const RETRY_MS = 500;
const REQUIRE_LEADER = { hasleader: 'true' };

/** What the hosts of one fleet share. */
export interface EtcdHostContext {
  readonly times: LeaseTimes;
  readonly hasLeasePerInstance: boolean;
  /** The client chooses the ids, because etcd's own are too large for a JavaScript number. */
  newLeaseId(): number;
}

interface EtcdLease extends Lease {
  leaseId: number;
}

export function prefixOf({ name }: LiveService): string {
  return `services/${name}/`;
}

export class EtcdHost extends Host<EtcdLease> {
  #stream: Stream | undefined;
  /** The keep-alives of this round that have no answer yet, with the instances that each of them keeps. */
  readonly #unanswered = new Map<number, EtcdLease[]>();
  /** When the first answer of this round arrived. */
  #answeredAtMs: number | undefined;
  #onAllAnswered = (): void => undefined;
  /** The lease that the next key gets, if the instances of the host share one. */
  #sharedLeaseId: number | undefined;

  constructor(
    name: string,
    private readonly context: EtcdHostContext,
    private readonly channel: Channel,
  ) {
    super(name);
    void this.#keepRenewing();
  }

  move(): void {
    this.channel.disconnect();
  }

  close(): void {
    this.channel.disconnect();
  }

  protected async acquire(service: LiveService, id: string): Promise<EtcdLease> {
    const lease = { id, service, leaseId: 0, port: 0, renewedAtMs: 0 };
    await this.#put(lease);
    return lease;
  }

  /** A revocation that failed may have gone through, and could then never succeed, so the key is deleted instead. */
  protected async release({ id, leaseId, service }: EtcdLease): Promise<void> {
    const revoked = this.context.hasLeasePerInstance
      ? await this.channel.attempt(revokeRequest(leaseId), 0)
      : undefined;
    if (revoked === undefined) await this.channel.call(deleteRequest(prefixOf(service) + id));
  }

  protected leaseChanged(): void {
    // Each round of keep-alives reads the leases anew, so there is nothing to update.
  }

  /** Writes the key of an instance. After a failure it starts again with a new lease, because the old lease may have ended. */
  async #put(lease: EtcdLease): Promise<void> {
    const { channel, context } = this;
    const [key, value] = [prefixOf(lease.service) + lease.id, JSON.stringify(this.describe(lease.id))];
    for (let failures = 0; ; failures += 1) {
      const shared = failures === 0 ? this.#sharedLeaseId : undefined;
      const leaseId = shared ?? context.newLeaseId();
      const isGranted = shared ?? (await channel.attempt(grantRequest(leaseId, context.times.ttlMs), failures));
      const put =
        isGranted === undefined ? undefined : await channel.attempt(putRequest(key, value, leaseId), failures);
      if (put === undefined) continue;
      if (!context.hasLeasePerInstance) this.#sharedLeaseId = leaseId;
      [lease.leaseId, lease.port, lease.renewedAtMs] = [leaseId, put.port, put.sentAtMs];
      return;
    }
  }

  /**
   * A round begins one interval after the first answer of the last one. etcd's own client would also repeat an unanswered keep-alive
   * twice a second, which only adds to the load of a busy member.
   */
  async #keepRenewing(): Promise<void> {
    const { network } = this.channel.route;
    const { heartbeatMs } = this.context.times;
    for (let delayMs = network.random() * heartbeatMs; ;) {
      await delay(delayMs, undefined, { ref: false });
      if (network.isClosed) return;
      this.#answeredAtMs = undefined;
      for (const lease of this.leases.values()) {
        const kept = this.#unanswered.get(lease.leaseId);
        if (kept === undefined) this.#unanswered.set(lease.leaseId, [lease]);
        else kept.push(lease);
      }
      while (this.#unanswered.size > 0) {
        await this.#sendUnanswered();
        if (this.#unanswered.size > 0) await delay(RETRY_MS);
      }
      delayMs = Math.max(0, (this.#answeredAtMs ?? performance.now()) + heartbeatMs - performance.now());
    }
  }

  /** Sends the unanswered keep-alives, and resolves when all are answered or the stream has ended. */
  async #sendUnanswered(): Promise<void> {
    const stream = this.#stream ?? (await this.#openStream());
    if (this.#stream !== stream) return;
    stream.send([...this.#unanswered.keys()].map(keepAliveMessage));
    await new Promise<void>((resolve) => (this.#onAllAnswered = resolve));
  }

  async #openStream(): Promise<Stream> {
    const stream = await this.channel.stream(KEEP_ALIVE_PATH, (message) => this.#received(message), REQUIRE_LEADER);
    this.#stream = stream;
    void stream.ended.then(() => {
      this.#stream = undefined;
      this.#onAllAnswered();
    });
    return stream;
  }

  /** A member works through the keep-alives of a stream one by one, so each counts from its answer and not from the start of the round. */
  #received(message: Buffer): void {
    const nowMs = performance.now();
    this.#answeredAtMs ??= nowMs;
    const { isAlive, leaseId } = readKeepAlive(message);
    for (const lease of this.#unanswered.get(leaseId) ?? []) {
      if (isAlive) [lease.port, lease.renewedAtMs] = [this.#stream!.port, nowMs];
      else if (this.holds(lease) && lease.leaseId === leaseId) this.#registerAgain(lease);
    }
    this.#unanswered.delete(leaseId);
    if (this.#unanswered.size === 0) this.#onAllAnswered();
  }

  #registerAgain(lease: EtcdLease): void {
    this.channel.route.network.faults.expired.push(lease.id);
    if (this.#sharedLeaseId === lease.leaseId) this.#sharedLeaseId = undefined;
    void this.#put(lease);
  }
}
