/** Processes that hold locks for the whole run: some by a session of their own, some through a platform. */
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { repositoryRoot } from '../../harness/repository.js';
import { Caller, requestOf } from './caller.js';
import type { LeaseTimes, Network } from './route.js';
import type { SessionHolders } from './session-holders.js';

/** Of each kind. */
const HOLDERS = 6;

export class LockHolders {
  /** The longest time that a holder has gone without a confirmed renewal. Beyond the TTL it must pause its work. */
  longestGapMs = 0;
  readonly #network: Network;
  readonly #onLost: (lock: string) => void;
  #sessions: Worker | undefined;
  readonly #callers: Caller[] = [];
  /** When the last renewal that succeeded was begun, by lock. */
  readonly #renewedAtMs = new Map<string, number>();

  constructor(network: Network, onLost: (lock: string) => void) {
    this.#network = network;
    this.#onLost = onLost;
  }

  /** Resolves when all locks are held. A holder that loses its lock acquires another. */
  async start(connect: string, sessionTimeoutMs: number, times: LeaseTimes): Promise<void> {
    const workerData: SessionHolders = { connect, sessionTimeoutMs, count: HOLDERS };
    const program = join(repositoryRoot(), 'test/dist/bench/fleet/session-holders.js');
    this.#sessions = new Worker(program, { workerData, execArgv: [] });
    await once(this.#sessions, 'message');
    this.#sessions.on('message', this.#onLost);
    for (let index = 0; index < HOLDERS; index += 1) {
      const caller = new Caller(this.#network.route());
      this.#callers.push(caller);
      await this.#holdByLease(caller, `lease-${index}`, times);
    }
  }

  /** Whether every lease has been renewed since then. */
  areRenewedSince(atMs: number): boolean {
    return [...this.#renewedAtMs.values()].every((renewedAtMs) => renewedAtMs >= atMs);
  }

  async close(): Promise<void> {
    for (const caller of this.#callers) caller.close();
    await this.#sessions?.terminate();
  }

  async #holdByLease(caller: Caller, name: string, times: LeaseTimes): Promise<void> {
    const { body } = await caller.send(requestOf('POST', `/v1/locks/${name}/leases`, { ttlMs: times.ttlMs }));
    const { leaseId } = JSON.parse(body) as { leaseId: string };
    const renewal = requestOf('PUT', `/v1/locks/${name}/leases/${leaseId}/heartbeat`);
    const keep = async (): Promise<void> => {
      for (let startMs = performance.now(); (await caller.send(renewal, 404)).status !== 404;) {
        const gapMs = performance.now() - (this.#renewedAtMs.get(name) ?? startMs);
        this.longestGapMs = Math.max(this.longestGapMs, gapMs);
        this.#renewedAtMs.set(name, startMs);
        await delay(times.heartbeatMs, undefined, { ref: false });
        startMs = performance.now();
      }
      this.#renewedAtMs.delete(name);
      this.#onLost(name);
      await this.#holdByLease(caller, `${name}-again`, times);
    };
    void keep();
  }
}
