/** Processes that hold locks for the whole run: some by a session of their own, some through a platform. */
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { repositoryRoot } from '../../../harness/repository.js';
import type { LeaseTimes, Locks } from '../clients.js';
import type { Network } from '../network.js';
import { Caller } from './caller.js';
import { requestOf } from './http.js';
import type { SessionHolders } from './session-holders.js';

/** The number of holders of each kind: with a session, and through a platform. */
const HOLDERS = 6;

export class LockHolders implements Locks {
  longestGapMs = 0;
  #sessions: Worker | undefined;
  readonly #callers: Caller[] = [];
  /** When the last renewal that succeeded was sent, by lock. */
  readonly #renewedAtMs = new Map<string, number>();

  constructor(
    private readonly network: Network,
    private readonly connect: string,
    private readonly times: LeaseTimes & { readonly sessionTimeoutMs: number },
  ) {}

  /** A holder that loses its lock acquires another. */
  async start(): Promise<void> {
    const { connect, network, times } = this;
    const workerData: SessionHolders = { connect, sessionTimeoutMs: times.sessionTimeoutMs, count: HOLDERS };
    const program = join(repositoryRoot(), 'test/dist/bench/fleet/corral/session-holders.js');
    this.#sessions = new Worker(program, { workerData, execArgv: [] });
    await once(this.#sessions, 'message');
    this.#sessions.on('message', (lock: string) => network.faults.lostLocks.push(lock));
    // An error in the thread ends all its sessions, and must not end the run with the figures of other systems.
    this.#sessions.on('error', (error) => network.faults.lostLocks.push(`all sessions: ${String(error)}`));
    for (let index = 0; index < HOLDERS; index += 1) {
      const caller = new Caller(network.route());
      this.#callers.push(caller);
      await this.#holdByLease(caller, `lease-${index}`);
    }
  }

  areRenewedSince(atMs: number): boolean {
    return [...this.#renewedAtMs.values()].every((renewedAtMs) => renewedAtMs >= atMs);
  }

  async close(): Promise<void> {
    for (const caller of this.#callers) caller.close();
    await this.#sessions?.terminate();
  }

  async #holdByLease(caller: Caller, name: string): Promise<void> {
    const { heartbeatMs, ttlMs } = this.times;
    const { body } = await caller.send(requestOf('POST', `/v1/locks/${name}/leases`, { ttlMs }));
    const { leaseId } = JSON.parse(body) as { leaseId: string };
    const renewal = requestOf('PUT', `/v1/locks/${name}/leases/${leaseId}/heartbeat`);
    const keep = async (): Promise<void> => {
      for (;;) {
        const { problem, sentAtMs } = await caller.send(renewal, 'not-found');
        if (problem !== undefined) break;
        const gapMs = performance.now() - (this.#renewedAtMs.get(name) ?? sentAtMs);
        this.longestGapMs = Math.max(this.longestGapMs, gapMs);
        this.#renewedAtMs.set(name, sentAtMs);
        await delay(heartbeatMs, undefined, { ref: false });
      }
      this.#renewedAtMs.delete(name);
      this.network.faults.lostLocks.push(name);
      await this.#holdByLease(caller, `${name}-again`);
    };
    keep().catch((error: unknown) => {
      this.#renewedAtMs.delete(name);
      this.network.faults.lostLocks.push(`${name}: ${String(error)}`);
    });
  }
}
