import { ConfigStore } from '@corral/live-config';
import { type Acknowledgement, isSame, type ReleaseNumbers } from '@corral/live-config/internal';
import type { ServiceInstance } from '@corral/registry';
import { hasChecks } from '@corral/registry/internal';
import { numbersOf, ownerOf, SessionlessSubscribers } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Catalog } from '../catalog/catalog.js';
import type { ConsulCall } from '../http/consul-call.js';
import { ConsulPlatform, Ensemble, type FeedTarget } from '../platform.js';

/** How often the checks of a waiting subscriber are examined. That reads only memory. */
const HEALTH_POLL_MS = 1_000;

/** This many unconfirmed revisions are remembered. Beyond that, only a recorded rejection shows that a caller has had one. */
const GIVEN_MAX = 10_000;

/** One blocking query of a named caller. */
export interface Poll {
  /** Records that the caller holds the keys that it watches at this revision. A later call replaces an earlier one. */
  holds(revision: string): void;
  /** Records that the caller was sent this revision. Spring keeps a value that it refuses, and asks again with its old index. */
  wasGiven(revision: string): void;
  /** Whether the caller was sent a later revision than this one, which has therefore been withdrawn. */
  hasHadLater(revision: string): boolean;
  end(): void;
}

/**
 * Registers callers that name their node as subscribers. Consul's clients acknowledge nothing, so their next poll proves delivery, and
 * their health checks are the only evidence of what a staged release has done to them.
 */
@Injectable()
export class PollingSubscribers {
  /** The revision that each subscriber was last sent, until it polls with the index of that one. */
  readonly #given = new Map<string, ReleaseNumbers>();

  constructor(
    private readonly ensemble: Ensemble,
    private readonly hosted: SessionlessSubscribers,
    private readonly store: ConfigStore,
    private readonly catalog: Catalog,
    private readonly platform: ConsulPlatform,
  ) {}

  async begin(call: ConsulCall, target: FeedTarget): Promise<Poll> {
    const { ensemble, hosted } = this;
    const scope = { namespace: target.namespace, application: target.application };
    const subscriber = { instanceId: call.node, owner: ownerOf(call.caller), checkWanted: () => call.checkConnected() };
    await this.catalog.loading();
    const connection = await this.platform.registerUnlessOutage(target, () =>
      hosted.host(scope, { ...subscriber, labels: target.labels }),
    );
    let following: AbortController | undefined;
    const follow = async (held: ReleaseNumbers, signal: AbortSignal): Promise<void> => {
      const checkWanted = (): void => signal.throwIfAborted();
      const { failed } = connection.known;
      // A rejection stands, even if the checks recover.
      let hasRejected = failed != null && isSame(failed, held);
      let isDelivered = isSame(connection.known, held);
      let isStaged: boolean | undefined;
      while (!signal.aborted && !hasRejected && !(isDelivered && isStaged === false)) {
        try {
          isStaged ??= await this.#isStaged(target, held);
          const verdict = verdictOn(held, isStaged ? this.#instancesOf(call, target) : []);
          if (verdict?.error !== undefined && !(isStaged = await this.#isStaged(target, held))) continue;
          if (verdict !== undefined && (verdict.error !== undefined || !isDelivered)) {
            await ensemble.within(hosted.acknowledge(scope, { ...subscriber, checkWanted }, verdict));
            [isDelivered, hasRejected] = [true, verdict.error !== undefined];
          }
        } catch (err) {
          this.platform.log.debug({ err, instance: call.node }, 'failed to record the delivery of a release');
        }
        await ensemble.clock.background.sleep(HEALTH_POLL_MS, signal).catch(() => undefined);
      }
    };
    const key = `${scope.namespace}/${scope.application}/${call.node}`;
    let heldRevision: string | undefined;
    /** A caller whose checks fail has failed on a staged release, even if it never confirms that it has it. */
    const judgeGiven = async (given: ReleaseNumbers): Promise<void> => {
      const verdict = verdictOn(given, this.#instancesOf(call, target));
      const { failed } = connection.known;
      if (verdict?.error === undefined || (failed != null && isSame(failed, given))) return;
      if (await this.#isStaged(target, given))
        await ensemble.within(hosted.acknowledge(scope, { ...subscriber, checkWanted: undefined }, verdict));
    };
    return {
      wasGiven: (revision) => {
        if (revision === heldRevision) return;
        const [given, before] = [numbersOf(revision), this.#given.get(key)];
        if (this.#given.size >= GIVEN_MAX) this.#given.clear();
        this.#given.set(key, given);
        // The first answer has only just left, so a check that fails now has not failed on it.
        if (before !== undefined && isSame(before, given)) judgeGiven(given).catch(() => undefined);
      },
      hasHadLater: (revision) => {
        const { defaultsRelease, release } = numbersOf(revision);
        const had = [this.#given.get(key), connection.known.failed];
        return had.some((each) => each != null && (each.release > release || each.defaultsRelease > defaultsRelease));
      },
      holds: (revision) => {
        heldRevision = revision;
        this.#given.delete(key);
        following?.abort('replaced');
        following = new AbortController();
        void follow(numbersOf(revision), following.signal);
      },
      end: () => {
        following?.abort('answered');
        connection.end();
      },
    };
  }

  async #isStaged({ application, namespace }: FeedTarget, held: ReleaseNumbers): Promise<boolean> {
    const call = { signal: this.ensemble.deadline() };
    const [own, defaults] = await Promise.all([
      this.store.status({ namespace, application }, call),
      this.store.status({ namespace }, call),
    ]);
    return own.rollout?.release === held.release || defaults.rollout?.release === held.defaultsRelease;
  }

  /**
   * Returns the instances whose health judges a release. They are the node's instances of the service that has the application's name or,
   * if there are none, all instances that the caller has registered on the node.
   */
  #instancesOf({ caller, node }: ConsulCall, { application }: FeedTarget): ServiceInstance[] {
    const onNode = this.catalog.agents.onNode(node);
    const named = onNode.filter(({ instance }) => instance.service === application);
    const judged = named.length > 0 ? named : onNode.filter(({ record }) => record.owner === ownerOf(caller));
    return judged.map(({ instance }) => instance).concat(this.catalog.instance(application!, node) ?? []);
  }
}

/** Derives an acknowledgement or a rejection from the health of instances. It returns `undefined` while a check has no result. */
function verdictOn(held: ReleaseNumbers, instances: readonly ServiceInstance[]): Acknowledgement | undefined {
  const failing = instances.find(({ health }) => health === 'failing');
  if (failing !== undefined) return { ...held, error: `a health check fails: ${failing.healthReason ?? failing.id}` };
  const isOpen = instances.some((instance) => hasChecks(instance) && instance.health === 'unknown');
  return isOpen ? undefined : { ...held, unconfirmed: true };
}
