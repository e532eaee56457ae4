import { hasChecks, isSignOfLife } from '@corral/registry/internal';
import { hostPortOf, isRefusal } from '@corral/serving';
import { HostClock, withDeadline } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { Catalog } from '../catalog/catalog.js';
import { ConsulPlatform } from '../platform.js';
import type { AgentService } from './agent-index.js';
import { hasCommonId, mayBeBalanced } from './host-identity.js';

/** The timeout of the probe is short, because a request waits for it. */
const PROBE_MS = 1000;

/** Gathers what a platform can find out about the holder of an id, before another caller removes or replaces it. */
@Injectable()
export class HostEvidence {
  constructor(
    private readonly catalog: Catalog,
    private readonly clock: HostClock,
    private readonly platform: ConsulPlatform,
  ) {}

  /**
   * An instance is down if its host is unreachable, or if it fails without a sign of life. Its process may still exist, but be unhealthy,
   * starting or cut off.
   */
  isDown({ instance }: AgentService): boolean {
    if (instance.hostProblem?.state === 'unreachable') return true;
    return instance.health === 'failing' && !this.catalog.resultsOf(instance).some(isSignOfLife);
  }

  /** An instance is gone if it is down and accepts no connection. That includes one that is only cut off. */
  async isGone(entry: AgentService): Promise<boolean> {
    return this.isDown(entry) && !(await this.isListening(entry));
  }

  /** Says whether the instance's port accepts a connection. */
  async isListening(entry: AgentService): Promise<boolean> {
    return (await this.#connect(entry)) === 'accepted';
  }

  /** An instance is dead only if its own host says so: its checks fail or it has none, and the host refuses a connection to its port. */
  async isDead(entry: AgentService): Promise<boolean> {
    const { instance } = entry;
    // An instance that has never passed its probe may still be starting.
    const isStarting = this.catalog.resultsOf(instance).some(({ isNew }) => isNew === true);
    // A port also refuses if it serves UDP or does not listen yet, so a refusal alone is too weak if other hosts use the same id.
    const mayBeDead = hasChecks(instance) ? this.isDown(entry) : instance.port !== undefined && !hasCommonId(entry);
    if (isStarting || instance.hostProblem?.state === 'unreachable' || !mayBeDead) return false;
    return (await this.#connect(entry)) === 'refused';
  }

  /** Says whether a call for the instance's id from another source address may come from the instance's own host. */
  mayBeBalanced(entry: AgentService): Promise<boolean> {
    return mayBeBalanced(entry, (name, type) => this.platform.hostAddresses.find(name, type));
  }

  #connect({ instance }: AgentService): Promise<'accepted' | 'refused' | 'silent'> {
    return withDeadline({ timeoutMs: PROBE_MS, timers: this.clock }, (signal) =>
      this.platform.probeTcp({ instance, check: { kind: 'tcp', port: hostPortOf(instance) }, signal }),
    ).then(
      () => 'accepted',
      (error: unknown) => (isRefusal(error) ? 'refused' : 'silent'),
    );
  }
}
