import type { ServerId, Zxid } from '@corral/primitives';
import { Features } from '@corral/zab';
import { TreeComparison } from '../divergence/tree-comparison.js';
import { TreeVerdicts } from '../divergence/tree-verdicts.js';
import type { MemberOptions } from '../options.js';
import type { OpenLink } from './open-link.js';
import type { EnsemblePorts } from './options.js';
import type { ReplicaDriver } from './replica-driver.js';

/** What flushes need of their member. */
export interface FlushingMember {
  readonly driver: () => Pick<ReplicaDriver, 'links' | 'replica'>;
  readonly failed: (error: Error) => void;
}

/** Flushes the tree to disk at intervals, purges the log up to it, and has the trees of the members compared. */
export class TreeFlushes {
  readonly comparison: TreeComparison<OpenLink> | undefined;
  readonly #ports: EnsemblePorts;
  readonly #member: FlushingMember;
  readonly #intervalMs: number;
  #nextAtMs = 0;
  /** From this transaction on, the tree is not fuzzy. */
  #consistentZxid = 0;

  constructor({ serverId, treeFlushIntervalMs }: MemberOptions, ports: EnsemblePorts, member: FlushingMember) {
    this.comparison = compareTrees(serverId, ports, member.driver);
    this.#ports = ports;
    this.#member = member;
    this.#intervalMs = treeFlushIntervalMs;
  }

  tick(nowMs: number): void {
    this.comparison?.tick(nowMs);
    if (nowMs < this.#nextAtMs) return;
    this.#nextAtMs = nowMs + this.#intervalMs;
    this.flush();
  }

  flush(): void {
    const { storage } = this.#ports;
    try {
      storage.store.flush();
      storage.log.purge(Math.min(storage.store.flushedZxid, this.#member.driver().links.sentThrough) as Zxid);
    } catch (error) {
      this.#member.failed(error instanceof Error ? error : new Error(String(error)));
    }
  }

  /**
   * Ends the fuzzy state that a snapshot leaves. Call it when all that a leader has committed is applied, which includes all that its snapshot showed.
   * @returns whether the file is consistent too. Backups and comparisons read it.
   */
  finishReplay(): boolean {
    const { store } = this.#ports.storage;
    if (store.state.isFuzzy === true) {
      store.state.isFuzzy = undefined;
      this.#consistentZxid = store.state.appliedZxid;
    }
    if (store.flushedZxid < this.#consistentZxid) this.flush();
    return store.flushedZxid >= this.#consistentZxid;
  }

  /** The store has ended a flush. */
  ended(durationMs: number, records: number): void {
    this.#ports.metrics?.treeFlushed(durationMs, records);
    this.comparison?.treeFlushed();
  }
}

/** The comparison of this member's tree with those of the others; undefined if the member has nothing to compare by. */
function compareTrees(
  serverId: ServerId,
  { clock, logger, metrics, storage, treeChecks }: EnsemblePorts,
  driver: () => Pick<ReplicaDriver, 'links' | 'replica'>,
): TreeComparison<OpenLink> | undefined {
  if (treeChecks === undefined) return undefined;
  const learners = (): OpenLink[] => driver().links.learners().filter(comparesTrees);
  const verdicts = new TreeVerdicts({
    serverId,
    isQuorum: (has) => driver().replica.configuration.committed.quorums.isQuorum(has),
    reportToLeader: (message) => {
      const { links } = driver();
      if (((links.leader?.leaderFeatures ?? 0) & Features.treeVerdict) !== 0) links.sendToLeader(message);
    },
    sendToLearner: (to, message) => {
      for (const link of learners()) if (link.serverId === to) driver().links.sendTo(link.id, message);
    },
    contradicted: (problem) => treeChecks.contradicted?.(problem),
    logger,
  });
  return new TreeComparison<OpenLink>({
    intervalMs: treeChecks.intervalMs,
    openChecksums: treeChecks.open,
    store: () => storage.store,
    monotonicMs: () => clock.monotonicMs(),
    learners,
    send: (link, message) => {
      driver().links.sendTo(link.id, message);
    },
    sendToLeader: (message) => {
      driver().links.sendToLeader(message);
    },
    verdicts,
    logger,
    metrics,
  });
}

function comparesTrees({ info, isSynced }: OpenLink): boolean {
  return isSynced && ((info?.learner?.features ?? 0) & Features.treeDigest) !== 0;
}
