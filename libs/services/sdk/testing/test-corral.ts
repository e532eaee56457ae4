import type { Client } from '@corral/client';
import { type ConfigTree, publish, type PublishDocumentOptions, type ReleaseResult } from '@corral/live-config';
import { Election, type Grant } from '@corral/recipes';
import { type InstanceSpec, type Registration, Registry } from '@corral/registry';
import { connect, type ConnectOptions, type Corral } from '@corral/sdk';
import { type CorralUses, ELECTIONS_PATH, type SharedClient } from '@corral/sdk/internal';
import { MemoryServer } from './memory-server.js';
import { RivalWorker } from './rival-worker.js';

const WAIT_MS_MAX = 30_000;

/** An instance of another service. Its address is 127.0.0.1 by default. */
export type TestInstance = Omit<InstanceSpec, 'address'> & { readonly address?: string };

/**
 * A real Corral member in memory, without a port. Each method resolves when the applications have seen its effect.
 *
 * @example
 * ```ts
 * const corral = new TestCorral();
 * await corral.publish('shop/pricing', { discount: { percent: 50 } });
 * const config = await (await corral.connect()).config('shop/pricing');
 * ```
 */
export class TestCorral {
  readonly #server = new MemoryServer();
  /** The test's own client, for everything that the libraries can do. */
  readonly client: Client = this.#server.connect();
  readonly #registry = new Registry(this.client);
  readonly #leaderships = new Map<string, Grant>();
  readonly #rivals = new Map<string, RivalWorker>();

  /** Returns what `connect` of the SDK returns, on this member. */
  connect({ http, logger, processName, roles, shutdownTimeoutMs }: ConnectOptions = {}): Promise<Corral> {
    return connect({ client: this.#server.connect(), http, logger, processName, roles, shutdownTimeoutMs });
  }

  /** Releases a document, as `publish` of @corral/live-config does. `acknowledgement` tells whether the applications have accepted it. */
  async publish(scope: string, values: ConfigTree | string, options?: PublishDocumentOptions): Promise<ReleaseResult> {
    await this.#server.settle();
    const result = await publish(this.client, scope, values, {
      wait: { share: 1, timeoutMs: WAIT_MS_MAX },
      // A test may want to see how its application rejects a release.
      force: true,
      ...options,
    });
    await this.#server.settle();
    return result;
  }

  /** Registers an instance. It stays registered until `leave()` is called on the result. */
  async addInstance(instance: TestInstance): Promise<Registration> {
    const registration = await this.#registry.register({ address: '127.0.0.1', ...instance });
    await this.#server.settle();
    return registration;
  }

  /**
   * Makes another instance lead the election of `@Leader(name)`, until `grantLeadership`. This method may be called before the application
   * starts.
   */
  async revokeLeadership(name: string): Promise<void> {
    if (this.#leaderships.has(name)) return;
    await this.#server.settle();
    const election = new Election(this.client, `${ELECTIONS_PATH}/${name}`);
    await this.client.ensurePath(election.path);
    const candidates = await this.client.children(election.path);
    // The test joins the line first, so that the application campaigns again behind it.
    const campaign = election.campaign();
    await this.#server.settle();
    await Promise.all(candidates.map((candidate) => this.client.delete(`${election.path}/${candidate}`)));
    this.#leaderships.set(name, await campaign);
    // A leader notices the loss with a delay, and campaigns again when its method has ended.
    await this.#server.until(
      `election ${name}: the application did not resign; does the method end when its signal aborts?`,
      WAIT_MS_MAX,
      async () => (await this.client.children(election.path)).length > candidates.length,
    );
  }

  /** Lets the application lead again, as it does by default. */
  async grantLeadership(name: string): Promise<void> {
    await this.#leaderships.get(name)?.release();
    this.#leaderships.delete(name);
    await this.#server.settle();
  }

  /** Moves shards of `@ServeShards(group)` from the running application to another instance. */
  revokeShards(group: string, shards: readonly (string | number)[]): Promise<void> {
    return this.#rivalIn(group).move(shards.map(String), 'rival');
  }

  /** Gives shards to the running application, which has all of them by default. */
  grantShards(group: string, shards: readonly (string | number)[]): Promise<void> {
    return this.#rivalIn(group).move(shards.map(String), 'application');
  }

  /** Resolves when no request, reply or watch event is in flight. */
  settle(): Promise<void> {
    return this.#server.settle();
  }

  /** Ends all sessions. Close the applications first. */
  async close(): Promise<void> {
    await this.#registry.close();
    await this.#server.close();
  }

  #rivalIn(group: string): RivalWorker {
    const rival = this.#rivals.get(group) ?? new RivalWorker(this.#server, group);
    this.#rivals.set(group, rival);
    return rival;
  }

  /**
   * @internal Points the options at this member. It removes the delays that protect a real ensemble, and the local copy, which belongs to the real
   * ensemble.
   */
  adjust(uses: CorralUses): CorralUses & SharedClient {
    const { config, http, processName, registerService, registry, shutdownStreamTimeoutMs, shutdownTimeoutMs } = uses;
    return {
      client: this.#server.connect(),
      config: config && { ...config, localCopy: undefined, ackSpreadMs: 0, debounceMs: 0 },
      registerService: registerService && { ...registerService, drainGraceMs: 0 },
      http,
      jobScope: uses.jobScope,
      roles: uses.roles,
      processName,
      registry: registry && { ...registry, localCopy: undefined },
      shutdownTimeoutMs,
      shutdownStreamTimeoutMs,
      startWaitMsMax: uses.startWaitMsMax,
    };
  }
}
