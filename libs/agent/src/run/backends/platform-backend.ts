import type { ConfigSubscriptionHandle } from '@corral/api';
import type { HostClock } from '@corral/client/internal';
import type { PlatformClient, Schemas } from '@corral/platform-client';
import type { Logger } from '@corral/primitives';
import type { InstanceSpec, InstanceStatus } from '@corral/registry';
import { hostname } from 'node:os';
import type { Backend, InstanceWriter, ListedInstance } from '../backend.js';
import type { RunHost } from '../options.js';
import { applyUpdate } from './instance-updates.js';
import { isProblem, isTransient } from './platform-problems.js';
import { stalenessLog } from './staleness-log.js';

const INSTANCES = '/v1/registry/services/{service}/instances';
const LEASE = '/v1/locks/{name}/leases/{leaseId}';
const LOCK_TTL_MS = 30_000;
const LOCK_WAIT_MS = 600_000;
const HEARTBEAT_MS = 5000;
/**
 * The timeout of a heartbeat, in intervals. A platform waits one default interval for the ensemble before it names that as the cause. Two
 * would leave no time to move from a platform that hangs before the lease ends.
 */
const TIMEOUT_INTERVALS = 1.3;

export function platformBackend(
  platform: PlatformClient,
  host: Pick<RunHost, 'clock' | 'random'>,
  logger: Logger,
): Backend {
  let follower: ConfigSubscriptionHandle | undefined;
  const onStale = stalenessLog(logger);
  return {
    subscribe: async (scope, options) => {
      const { subscribeRemote } = await import('./platform-subscription.js');
      return (follower = subscribeRemote(platform, { ...host, isTransient }, scope, { ...options, onStale }));
    },
    async *instances(service, signal) {
      const known = new Map<string, ListedInstance>();
      const events = platform.events('/v1/registry/services/{service}/watch', { path: { service }, signal, onStale });
      for await (const { data } of events) yield applyUpdate(known, data);
    },
    async *active(group, signal) {
      const events = platform.events('/v1/failover/{group}/watch', { path: { group }, signal });
      for await (const { data } of events) yield data.active;
    },
    instanceWriter: async (spec) => new LeasedInstance(platform, host.clock, spec),
    lock: (name, signal) => lock(platform, host.clock, name, signal),
    isTransient,
    get outage() {
      return follower?.outage;
    },
  };
}

/** Renews a lease, and registers again under the same id if the lease has ended during an outage. */
class LeasedInstance implements InstanceWriter {
  readonly #platform: PlatformClient;
  readonly #clock: HostClock;
  readonly #spec: InstanceSpec & { readonly id: string };
  #lease: { readonly leaseId: string; readonly heartbeatEveryMs: number } | undefined;
  /** Unknown while a change has not been answered. */
  #status: InstanceStatus | undefined;

  constructor(platform: PlatformClient, clock: HostClock, spec: InstanceSpec & { readonly id: string }) {
    this.#platform = platform;
    this.#clock = clock;
    this.#spec = spec;
  }

  get renewMs(): number | undefined {
    return this.#lease?.heartbeatEveryMs;
  }

  async write(status: InstanceStatus, signal: AbortSignal): Promise<void> {
    if (this.#lease !== undefined) await this.#renew(status, signal).catch((error) => this.#forgetIfEnded(error));
    if (this.#lease === undefined) {
      const { service, ...fields } = this.#spec;
      const input = { path: { service }, body: { ...fields, status }, signal, idempotent: true };
      this.#lease = (await this.#platform.request('post', INSTANCES, input)).lease;
    }
    this.#status = status;
  }

  async remove(signal: AbortSignal): Promise<void> {
    if (this.#lease === undefined) return;
    const removed = this.#platform.request('delete', `${INSTANCES}/{id}`, this.#own(signal));
    await removed.catch((error) => this.#forgetIfEnded(error));
    this.#lease = undefined;
  }

  async #renew(status: InstanceStatus, signal: AbortSignal): Promise<void> {
    const own = this.#own(signal);
    const heartbeat = (): Promise<unknown> => this.#platform.request('put', `${INSTANCES}/{id}/heartbeat`, own);
    await heartbeat();
    if (status === this.#status) return;
    this.#status = undefined;
    // An overloaded platform delays a change, but not a heartbeat.
    const stopHeartbeats = this.#clock.every(this.renewMs!, () => void heartbeat().catch(() => undefined));
    try {
      await this.#platform.request('patch', `${INSTANCES}/{id}`, { ...own, body: { status } });
    } finally {
      stopHeartbeats();
    }
  }

  #own(signal: AbortSignal) {
    const { id, service } = this.#spec;
    const { heartbeatEveryMs, leaseId } = this.#lease!;
    const timeoutMs = Math.round(heartbeatEveryMs * TIMEOUT_INTERVALS);
    return { path: { service, id }, query: { leaseId }, idempotent: true, timeoutMs, signal };
  }

  #forgetIfEnded(error: unknown): void {
    if (!isProblem(error, 'not-found')) throw error;
    this.#lease = undefined;
  }
}

async function lock(
  platform: PlatformClient,
  clock: HostClock,
  name: string,
  signal: AbortSignal,
): Promise<() => Promise<void>> {
  const body = { id: `${hostname()}:${process.pid}`, ttlMs: LOCK_TTL_MS, waitMs: LOCK_WAIT_MS };
  const request = { path: { name }, body, waitMs: LOCK_WAIT_MS, signal, idempotent: true };
  let lease: Schemas['HeldLease'] | undefined;
  while (lease === undefined) {
    try {
      lease = await platform.request('post', '/v1/locks/{name}/leases', request);
    } catch (error) {
      if (!isProblem(error, 'held')) throw error;
    }
  }
  const held = { path: { name, leaseId: lease.leaseId }, idempotent: true, timeoutMs: HEARTBEAT_MS };
  // A lost lock only lets two restarts overlap.
  const renew = (): void => void platform.request('put', `${LEASE}/heartbeat`, held).catch(() => undefined);
  const stopHeartbeats = clock.every(HEARTBEAT_MS, renew);
  return () => {
    stopHeartbeats();
    return platform.request('delete', LEASE, held);
  };
}
