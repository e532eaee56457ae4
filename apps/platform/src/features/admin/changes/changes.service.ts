import {
  anyGrant,
  EventLog,
  type Feature,
  FromDigits,
  IntegerField,
  Journal,
  type Operation,
} from '@corral/api/internal';
import { Failover, type Transition } from '@corral/failover';
import type { ServiceInstance } from '@corral/registry';
import { readable } from '@corral/serving';
import { inBatches } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import type { Call } from '../../../core/operations/call.js';
import { ScopeSummaries, type ScopeSummary } from '../../config/scope-summaries.js';
import { accessSubjectOf, readableBy } from '../../events/events.service.js';
import type { ChangeList, ChangeView } from '../responses.js';
import { INSTANCE_KINDS, instanceChanges, registrationChange, Registrations } from './registrations.js';

const LIMIT_MAX = 100;

/** How much of the recent past is asked for. */
class ChangesQuery {
  @FromDigits()
  @IntegerField({
    description: 'Maximum number of results. Default: 20',
    optional: true,
    min: 1,
    max: LIMIT_MAX,
    example: 20,
  })
  readonly limit?: number;
}

const LIMIT_DEFAULT = 20;
/** Callers that ask within this time share an answer. */
const SHARED_MS = 2_000;

export interface ChangeOperations {
  readonly list: Operation<ChangesQuery, ChangeList>;
}

export const CHANGES: Feature<ChangeOperations> = {
  name: 'changes',
  tag: 'operation',
  operations: {
    list: {
      id: 'listChanges',
      summary: 'List recent changes: releases, registrations, failovers and administration',
      http: 'GET /v1/changes',
      input: ChangesQuery,
      role: 'reader',
      on: anyGrant,
    },
  },
};

/** The recent changes and the instances that were read from the modules' own records, as opposed to the timeline. */
interface RecentRecords {
  readonly changes: readonly ChangeView[];
  readonly instances: readonly ServiceInstance[];
}

/**
 * Lists recent changes. The history of instances comes from the timeline. Releases, failovers, journal entries and present registrations
 * come from their own records, because those show a change at once, outlast the timeline's retention, and exist even if the timeline is
 * off.
 */
@Injectable()
export class ChangesService extends ApiService<ChangeOperations> {
  protected readonly operations: Served<ChangeOperations> = { list: (query, { call }) => this.#list(call, query) };
  @Inject(EventLog) private readonly log!: EventLog;
  #last: { readonly atMs: number; readonly changes: Promise<RecentRecords> } | undefined;

  constructor(
    ensemble: Ensemble,
    private readonly scopes: ScopeSummaries,
    private readonly failover: Failover,
    private readonly registrations: Registrations,
    private readonly journal: Journal,
  ) {
    super(CHANGES, ensemble);
  }
  /** Lists the changes that the caller may read, newest first. */
  async #list({ caller }: Call, { limit = LIMIT_DEFAULT }: ChangesQuery): Promise<ChangeList> {
    const query = { order: 'newest', kinds: INSTANCE_KINDS, expand: true, limit, mayRead: readableBy(caller) } as const;
    const [shared, { events }] = await Promise.all([
      this.#shared(),
      this.log.page(query, { signal: this.ensemble.deadline() }),
    ]);
    const present = readable(caller, shared.changes, accessSubjectOf);
    const changes = [...present, ...instanceChanges(events, shared.instances)].sort((a, b) => b.atMs - a.atMs);
    return { changes: changes.slice(0, limit) };
  }

  #shared(): Promise<RecentRecords> {
    const nowMs = this.ensemble.clock.nowMs();
    if (this.#last === undefined || nowMs - this.#last.atMs > SHARED_MS) {
      const changes = this.#read();
      this.#last = { atMs: nowMs, changes };
      changes.catch(() => (this.#last = undefined));
    }
    return this.#last.changes;
  }

  async #read(): Promise<RecentRecords> {
    const signal = this.ensemble.deadline();
    const [releases, transitions, instances, entries] = await Promise.all([
      this.scopes.all().then((scopes) => scopes.flatMap(releaseChanges)),
      this.#transitions(signal),
      this.registrations.recent(signal),
      this.journal.entries({ signal }),
    ]);
    const changes = [...releases, ...transitions, ...instances.map(registrationChange), ...entries];
    return { changes: changes.sort((a, b) => b.atMs - a.atMs), instances };
  }

  async #transitions(signal: AbortSignal): Promise<readonly ChangeView[]> {
    const groups = await this.failover.groups({ signal });
    const states = await inBatches(groups, (group) =>
      this.failover.status(group, { signal: this.ensemble.deadline() }),
    );
    return states.flatMap(({ group, transitions }) =>
      transitions.map((transition) => transitionChange(group, transition)),
    );
  }
}

function releaseChanges({ name, releases }: ScopeSummary): ChangeView[] {
  return releases.map(({ author, comment, createdAtMs, release }) => {
    const text = `release ${release}${comment === '' ? '' : `: ${comment}`}`;
    return { atMs: createdAtMs, kind: 'application', name, text, by: author };
  });
}

function transitionChange(group: string, { activeAtMs, askedBy, cause, from, to }: Transition): ChangeView {
  const text = `${from === undefined ? '' : `${from} → `}${to} is active (${cause})`;
  const by = askedBy === undefined ? {} : { by: askedBy };
  return { atMs: activeAtMs, kind: 'failover-group', name: group, text, ...by };
}
