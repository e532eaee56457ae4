import type { EventKind } from '@corral/api';
import { DEFAULTS, namesBelow } from '@corral/api/internal';
import { Failover } from '@corral/failover';
import { ConfigStore, type ReleaseInfo, type ScheduledChange } from '@corral/live-config';
import { CONTROLLER } from '@corral/live-config/internal';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import type { EventType } from '../../core/settings/webhooks.js';
import { ScopeSummaries, type ScopeSummary } from '../config/scope-summaries.js';

/** After all platforms were down, at most this many releases of one application are sent. */
const RELEASES_MAX = 100;

export interface SourceEvent {
  /** The key is unique within its source, and the same on every platform. */
  readonly key: string;
  readonly type: EventKind | EventType;
  readonly atMs: number;
  readonly data: object;
}

/** An application, a failover group or a list of approvals, whose recent history the ensemble keeps. */
export interface EventSource {
  /** The name must be valid as the name of a znode. */
  readonly name: string;
  readonly namespace?: string;
  /** The source has no new events while this version stays the same. It is absent if the source cannot tell. */
  readonly version?: number | undefined;
  /** Returns the recent events, oldest first. An event that has left this window never returns to it. */
  readonly events: () => Promise<readonly SourceEvent[]>;
}

/** Derives events from stored history, so that changes through the CLI and the libraries count, and a crash loses none. */
@Injectable()
export class EventSources {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly store: ConfigStore,
    private readonly scopes: ScopeSummaries,
    private readonly failover: Failover,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {}

  async all(): Promise<EventSource[]> {
    const [scopes, groups] = await Promise.all([this.scopes.all(), this.failover.groups(this.#withDeadline())]);
    // Approvals are listed by namespace, because a proposal may be for an application that has no release yet.
    const namespaces = await namesBelow(
      this.ensemble.client,
      `${this.config.configRoot}/_approvals`,
      this.ensemble.deadline(),
    );
    let problems: Promise<ScheduledChange[]> | undefined;
    const failures = (): Promise<ScheduledChange[]> =>
      (problems ??= this.store.schedule.problems(this.#withDeadline()));
    return [
      ...namespaces.map((namespace) => ({
        name: `approvals,${namespace}`,
        namespace,
        events: () => this.#approvals(namespace),
      })),
      ...namespaces.map((namespace) => ({
        name: `schedule,${namespace}`,
        namespace,
        events: async () => scheduleEventsOf(await failures(), namespace),
      })),
      ...scopes.map((summary) => ({
        name: `config,${summary.name.replace('/', ',')}`,
        namespace: summary.scope.namespace,
        version: summary.version,
        events: () => this.#releases(summary),
      })),
      ...groups.map((group) => ({ name: `failover,${group}`, events: () => this.#transitions(group) })),
    ];
  }

  /** Returns an event for each release. A staged release gets its event when its rollout has ended. */
  async #releases({ scope }: ScopeSummary): Promise<SourceEvent[]> {
    // The status is read first and bounds the history, because a later release may be a rollout that the status does not show.
    const { lastRelease, lastRollout, rollout, watch } = await this.store.status(scope, this.#withDeadline());
    const history = await this.store.history(scope, {
      limit: RELEASES_MAX,
      before: lastRelease + 1,
      ...this.#withDeadline(),
    });
    // Corral stages a release only for an experiment of the watch, which `config.suspected` announces.
    const isTest = ({ author, staged }: ReleaseInfo): boolean => author === CONTROLLER && staged === true;
    const ended = history.filter((info) => info.release !== rollout?.release && !isTest(info)).reverse();
    const { namespace, application = DEFAULTS } = scope;
    const events = ended.map((info): SourceEvent => {
      const { release, author, comment, createdAtMs, changes, rollbackOf } = info;
      const reason = whyAborted(info, history[history.indexOf(info) - 1]);
      const restoredRelease = reason === undefined ? rollbackOf : info.parent;
      const revertedRelease = author === CONTROLLER ? info.revertOf : undefined;
      return {
        key: String(release),
        type: (restoredRelease ?? revertedRelease) === undefined ? 'config.released' : 'config.rolled_back',
        atMs: lastRollout?.release === release ? lastRollout.atMs : createdAtMs,
        data: { namespace, application, release, author, comment, changes, restoredRelease, revertedRelease, reason },
      };
    });
    if (watch?.reason === undefined) return events;
    const { endsAtMs = 0, reason, suspectedAtMs: atMs = endsAtMs, suspectedRelease: release = watch.release } = watch;
    return [
      ...events,
      {
        key: `${release}-suspected`,
        type: 'config.suspected',
        atMs,
        data: { namespace, application, release, reason },
      },
    ];
  }

  async #approvals(namespace: string): Promise<SourceEvent[]> {
    const events = (await this.store.approvals.list(namespace, this.#withDeadline())).flatMap(
      (approval): SourceEvent[] => {
        const { id, kind, author, comment, changes, createdAtMs, decision, scope, status } = approval;
        const data = { namespace, application: scope.application ?? DEFAULTS, id, kind, author, comment, changes };
        // The key includes the time, because the same change may be proposed again after a rejection.
        const key = `${id}-${createdAtMs}`;
        const requested = { key, type: 'approval.requested', atMs: createdAtMs, data } as const;
        if (decision === undefined) return [requested];
        const type = status === 'approved' ? 'approval.approved' : 'approval.rejected';
        return [requested, { key: `${key}-decided`, type, atMs: decision.atMs, data: { ...data, decision } }];
      },
    );
    return events.sort((a, b) => a.atMs - b.atMs);
  }

  async #transitions(group: string): Promise<SourceEvent[]> {
    const { transitions } = await this.failover.status(group, this.#withDeadline());
    return transitions.map(({ activeAtMs: atMs, askedBy, cause, from, to }) => ({
      key: `${atMs}-${to}`,
      type: 'failover.completed',
      atMs,
      data: { group, from, to, cause, askedBy },
    }));
  }

  #withDeadline(): { signal: AbortSignal } {
    return { signal: this.ensemble.deadline() };
  }
}

function scheduleEventsOf(problems: readonly ScheduledChange[], namespace: string): SourceEvent[] {
  return problems.flatMap(({ author, comment, id, outcome, scope }): SourceEvent[] => {
    if (outcome === undefined || scope.namespace !== namespace) return [];
    const data = { namespace, application: scope.application ?? DEFAULTS, id, author, comment, reason: outcome.reason };
    return [{ key: id, type: 'config.schedule_failed', atMs: outcome.atMs, data }];
  });
}

/**
 * Why the rollout of a release failed or was aborted. A release that a later rollback undid is withdrawn too, but it was in force, and
 * that rollback has its own event. Each release is made from the one in force, so the next release tells the two apart.
 */
function whyAborted({ release, staged, withdrawn }: ReleaseInfo, next: ReleaseInfo | undefined): string | undefined {
  return staged === true && next?.parent !== release ? withdrawn : undefined;
}
