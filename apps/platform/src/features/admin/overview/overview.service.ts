import {
  anyGrant,
  DEFAULTS,
  type Feature,
  type Nothing,
  type Operation,
  TextField,
  theNamespace,
} from '@corral/api/internal';
import { type Caller, mayDo, readable } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import type { Call } from '../../../core/operations/call.js';
import { ScopeSummaries, type ScopeSummary } from '../../config/scope-summaries.js';
import { accessSubjectOf } from '../../events/events.service.js';
import { ServiceHistories } from '../../registry/history/service-histories.js';
import type { ApplicationSummaries, ProblemList, SearchMatch, SearchMatches } from '../responses.js';
import { Problems } from './problems.js';

class SearchQuery {
  @TextField({
    description: 'Part of a name, an instance id or an address. Case is ignored',
    optional: true,
    max: 256,
    example: 'pricing',
  })
  readonly text?: string;
}

const MATCHES_MAX = 10;

export interface OverviewOperations {
  readonly problems: Operation<Nothing, ProblemList>;
  readonly applications: Operation<Nothing, ApplicationSummaries>;
  readonly search: Operation<SearchQuery, SearchMatches>;
}

export const OVERVIEW: Feature<OverviewOperations> = {
  name: 'overview',
  tag: 'operation',
  operations: {
    problems: {
      id: 'listProblems',
      summary:
        'List failing services and jobs, rejected releases, unserved shards, names that collide, and failover groups that need attention',
      http: 'GET /v1/overview/problems',
      role: 'reader',
      on: anyGrant,
    },
    applications: {
      id: 'listApplicationSummaries',
      summary: 'List the applications of all namespaces with their releases',
      http: 'GET /v1/overview/applications',
      role: 'reader',
      on: anyGrant,
    },
    search: {
      id: 'search',
      summary: 'Find applications by name, and instances by id or address',
      http: 'GET /v1/overview/search',
      input: SearchQuery,
      role: 'reader',
      on: anyGrant,
    },
  },
};

/** Views across all modules, each reduced to what the caller may read. */
@Injectable()
export class OverviewService extends ApiService<OverviewOperations> {
  protected readonly operations: Served<OverviewOperations> = {
    problems: async (_request, { call }) => ({
      problems: readable(call.caller, await this.found.all(), accessSubjectOf),
    }),
    applications: (_request, { call }) => this.#applications(call),
    search: (query, { call }) => this.#search(call, query),
  };

  constructor(
    ensemble: Ensemble,
    private readonly found: Problems,
    private readonly scopes: ScopeSummaries,
    private readonly services: ServiceHistories,
  ) {
    super(OVERVIEW, ensemble);
  }
  async #applications({ caller }: Call): Promise<ApplicationSummaries> {
    const applications = (await this.#scopesOf(caller)).map(
      ({ scope: { namespace, application = DEFAULTS }, status, releases }) => {
        const found = releases.find(({ release }) => release === status?.release);
        if (found === undefined) return { namespace, application };
        const { release, author, comment, createdAtMs } = found;
        return { namespace, application, last: { release, author, comment, createdAtMs } };
      },
    );
    return { applications };
  }

  async #search({ caller }: Call, { text = '' }: SearchQuery): Promise<SearchMatches> {
    const isMatch = (name: string): boolean => name.toLowerCase().includes(text.toLowerCase());
    const applications = (await this.#scopesOf(caller)).filter(({ name }) => isMatch(name)).slice(0, MATCHES_MAX);
    const instances: SearchMatch[] = [];
    for (const { service, id, address: host, port } of this.services.instances()) {
      const address = port === undefined ? host : `${host}:${port}`;
      if (!(isMatch(id) || isMatch(address)) || !mayDo(caller, 'reader', { kind: 'service', service })) continue;
      if (instances.push({ kind: 'instance', name: service, id, address }) === MATCHES_MAX) break;
    }
    return { matches: [...applications.map(({ name }) => ({ kind: 'application' as const, name })), ...instances] };
  }

  async #scopesOf(caller: Caller): Promise<readonly ScopeSummary[]> {
    return (await this.scopes.all()).filter(({ scope }) => mayDo(caller, 'reader', theNamespace(scope)));
  }
}
