import { type RegistryApi, unlessMissing } from '@corral/api';
import type { Timers } from '@corral/client';
import { type ClaimedInstance, claimIdOf, claimOf, type Logger, messageOf, parseLaneId } from '@corral/primitives';
import { abandonedClaims } from '@corral/registry/internal';
import { keepTrying } from '@corral/timing';

/** A shutdown must not wait long for a Corral that is unreachable. */
const CALL = { timeoutMs: 3000 };
const RETRY_MS = 1000;

export interface ClaimDependencies {
  readonly registry: Pick<RegistryApi, 'deregisterStatic' | 'instances' | 'registerStatic'>;
  readonly timers: Timers;
  readonly log: Logger;
}

/** Records that a process serves a service in its lane. The record outlives a crash, so that the lane's calls then fail. */
export class LaneClaim {
  readonly #instance: ClaimedInstance;
  readonly #dependencies: ClaimDependencies;
  readonly #ended = new AbortController();
  /** Requests go one after the other, because a late claim would undo the release. */
  #requests: Promise<unknown> = Promise.resolve();

  constructor(instance: ClaimedInstance, dependencies: ClaimDependencies) {
    this.#instance = instance;
    this.#dependencies = dependencies;
  }

  /** Resolves when the claim is stored, or has been ended. It retries until then, and never rejects. */
  hold(): Promise<void> {
    return this.#keepTrying(() => this.#store());
  }

  /** Holds the claim for a registered instance, and removes those of its crashed predecessors, which would outlast its own. */
  takeOver(): Promise<void> {
    const { registry } = this.#dependencies;
    const { id: ownId, service } = this.#instance;
    const { lane } = parseLaneId(ownId);
    return this.#keepTrying(async () => {
      await this.#store();
      const abandoned = abandonedClaims(await registry.instances({ service }, { ...CALL, isObserver: true }));
      for (const { id } of abandoned)
        if (parseLaneId(id).lane === lane && id !== claimIdOf(ownId)) await this.#remove(id);
    });
  }

  /** Removes the claim, so that the lane's calls may fall back. It never rejects. */
  async release(): Promise<void> {
    if (this.#ended.signal.aborted) return;
    await this.abandon();
    const { id } = this.#instance;
    await this.#remove(claimIdOf(id)).catch((error: unknown) => {
      const remedy = `corral lane remove ${parseLaneId(id).lane}`;
      this.#dependencies.log('warn', 'failed to leave the lane, so its calls fail', {
        error: messageOf(error),
        remedy,
      });
    });
  }

  /** Leaves the claim in place after a failure of the program, and stops retrying. */
  async abandon(): Promise<void> {
    this.#ended.abort();
    await this.#requests;
  }

  async #store(): Promise<void> {
    await this.#dependencies.registry.registerStatic(claimOf(this.#instance), CALL);
  }

  async #remove(id: string): Promise<void> {
    await this.#dependencies.registry
      .deregisterStatic({ service: this.#instance.service, id }, CALL)
      .catch(unlessMissing);
  }

  async #keepTrying(request: () => Promise<void>): Promise<void> {
    const { log, timers } = this.#dependencies;
    const { signal } = this.#ended;
    const logFailure = (error: unknown): void =>
      log('warn', 'failed to join the lane, will retry', { error: messageOf(error) });
    await keepTrying({ timers, signal, pauseMs: RETRY_MS, log: logFailure }, () => {
      const sent = this.#requests.then(() => (signal.aborted ? undefined : request()));
      this.#requests = sent.catch(() => undefined);
      return sent;
    });
  }
}
