import { DEFAULTS } from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import type { Call } from '../../../core/operations/call.js';
import { anyGrant, Operation } from '../../../core/operations/operation.decorator.js';
import { type Caller, mayDo } from '../../../core/security/access.js';
import { ScopeSummaries, type ScopeSummary } from '../../config/scope-summaries.js';
import { ServiceHistories } from '../../registry/history/service-histories.js';
import { accessSubjectOf } from '../../events/event-access.js';
import type { ApplicationSummaries, ProblemList, SearchMatch, SearchMatches } from '../responses.js';
import { SearchQuery } from './dto/search.query.js';
import { Problems } from './problems.js';

const MATCHES_MAX = 10;

/** Views across all modules, each reduced to what the caller may read. */
@Injectable()
export class OverviewService {
  constructor(
    private readonly found: Problems,
    private readonly scopes: ScopeSummaries,
    private readonly services: ServiceHistories,
  ) {}

  @Operation({ role: 'reader', on: anyGrant })
  async problems({ caller }: Call): Promise<ProblemList> {
    return {
      problems: (await this.found.all()).filter((problem) => mayDo(caller, 'reader', accessSubjectOf(problem))),
    };
  }

  @Operation({ role: 'reader', on: anyGrant })
  async applications({ caller }: Call): Promise<ApplicationSummaries> {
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

  @Operation({ role: 'reader', on: anyGrant })
  async search({ caller }: Call, { text = '' }: SearchQuery): Promise<SearchMatches> {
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
    return (await this.scopes.all()).filter(({ scope: { namespace } }) =>
      mayDo(caller, 'reader', { kind: 'namespace', namespace }),
    );
  }
}
