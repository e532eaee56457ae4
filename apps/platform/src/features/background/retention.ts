/**
 * Deletes what has ended and has no owner left to clean up after it. Every platform does so, without an election, because each deletion is
 * conditional on the versions that it has read. "What Corral stores" in docs/operations/sizing.md lists all retentions, including those
 * that the modules enforce themselves.
 */
import { noneIfMissing } from '@corral/client/internal';
import { Failover } from '@corral/failover';
import { deleteEndedGroup, layoutOf } from '@corral/failover/internal';
import { describeError, type Logger } from '@corral/primitives';
import { deleteIdleTree, JOBS_PATH } from '@corral/recipes/internal';
import type { Registry } from '@corral/registry';
import { removeUnusedLanes } from '@corral/registry/internal';
import { keepTrying } from '@corral/timing';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import type { StoredTokens } from '../../core/security/stored-tokens.js';

const DAY_MS = 86_400_000;
const INTERVAL_MS = 600_000;
/** A job may be due only once a year. */
const JOB_RETAINED_MS = 400 * DAY_MS;
const GROUP_RETAINED_MS = 30 * DAY_MS;
/** These children of the registry's state have a subtree for each service. 0.6.0 and earlier releases keep copies in `notes`. */
const SERVICE_STATE = ['records', 'notes', 'departures'];

export class Retention {
  readonly #stop = new AbortController();

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly tokens: StoredTokens | undefined,
    private readonly logger: Logger,
  ) {}

  start(): Promise<void> {
    const { background } = this.ensemble.clock;
    const { signal } = this.#stop;
    const log = (error: unknown): void =>
      this.logger('warn', 'failed to delete what has ended, will retry', { cause: describeError(error) });
    return keepTrying({ timers: background, signal, pauseMs: 0, isEndless: true, log }, async () => {
      await background.sleep(INTERVAL_MS, signal);
      const nowMs = this.ensemble.clock.wallClockMs();
      if (!(await this.ensemble.isClockConfirmed())) return;
      await Promise.all([
        this.#deleteServiceState(nowMs, signal),
        removeUnusedLanes(this.ensemble.client, this.registry, nowMs, { signal }),
        this.#deleteJobs(nowMs, signal),
        this.#deleteGroups(nowMs, signal),
        this.tokens?.deleteExpired(nowMs, signal),
      ]);
    });
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Platforms clean up the records of the services that they follow, and they follow none whose last instance is gone. */
  async #deleteServiceState(nowMs: number, signal: AbortSignal): Promise<void> {
    const { layout, preserveMs } = this.registry;
    const sinceMs = nowMs - Math.max(DAY_MS, preserveMs);
    const present = new Set([
      ...(await this.#children(layout.root, signal)),
      ...(await this.#children(layout.lanes, signal)),
    ]);
    for (const parent of SERVICE_STATE.map((name) => `${layout.stateRoot}/${name}`)) {
      for (const service of await this.#children(parent, signal))
        if (!present.has(service))
          await deleteIdleTree(this.ensemble.client, `${parent}/${service}`, { sinceMs, signal });
    }
  }

  async #deleteJobs(nowMs: number, signal: AbortSignal): Promise<void> {
    for (const job of await this.#children(JOBS_PATH, signal))
      await deleteIdleTree(this.ensemble.client, `${JOBS_PATH}/${job}`, { sinceMs: nowMs - JOB_RETAINED_MS, signal });
  }

  async #deleteGroups(nowMs: number, signal: AbortSignal): Promise<void> {
    const { client } = this.ensemble;
    for (const group of await new Failover(client).groups({ signal }))
      await deleteEndedGroup(client, layoutOf(group, {}), { sinceMs: nowMs - GROUP_RETAINED_MS, signal });
  }

  #children(path: string, signal: AbortSignal): Promise<string[]> {
    return this.ensemble.client.children(path, { signal }).catch(noneIfMissing);
  }
}
