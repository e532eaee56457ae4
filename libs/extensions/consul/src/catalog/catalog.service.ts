import { ProblemError } from '@corral/api';
import { anyGrant, invalidField } from '@corral/api/internal';
import { type Caller, mayDo, onceForEach } from '@corral/serving';
import type { Subject } from '@corral/serving/rules';
import { Injectable } from '@nestjs/common';
import { hash } from 'node:crypto';
import { type Answer, jsonAnswer } from '../http/answer.js';
import type { ConsulCall } from '../http/consul-call.js';
import { ConsulPlatform } from '../platform.js';
import { BlockingQueries } from '../queries/blocking-queries.js';
import { EVERYTHING, type ViewDefinition } from '../queries/derived-views.js';
import type { Indexed } from '../queries/indexed-view.js';
import type { CatalogQuery } from './catalog-queries.js';
import { Catalog } from './catalog.js';
import type { HealthRow } from './rows.js';

/** A client counts as a caller for this long after a read, which is longer than the longest blocking query. */
const CALLER_MS = 660_000;

const isUsable = ({ Checks }: HealthRow): boolean => Checks.every(({ Status }) => Status !== 'critical');

/** A row stays the same object until its instance changes, so a change costs only the digests of that instance. */
const digestOf = onceForEach((row: object) => hash('sha256', JSON.stringify(row), 'base64'));

/**
 * Returns the subject to authorize for a name, which may be that of a service or of a failover group, in any case. Each row is authorized
 * again under its own name.
 */
function subjectNamed(caller: Caller, name: string): Subject {
  const service: Subject = { kind: 'service', service: name };
  const others: Subject[] = [
    { kind: 'failover-group', group: name },
    { kind: 'service', service: name.toLowerCase() },
  ];
  return [service, ...others].find((subject) => mayDo(caller, 'reader', subject)) ?? service;
}

/** Serves the catalog and health endpoints. They answer from memory, so they also work while the ensemble is unreachable. */
@Injectable()
export class CatalogService {
  constructor(
    private readonly catalog: Catalog,
    private readonly queries: BlockingQueries,
    private readonly platform: ConsulPlatform,
  ) {}

  async read(call: ConsulCall, query: CatalogQuery): Promise<void> {
    const { caller, name, path } = call;
    if (name === '' && path.endsWith('/')) throw invalidField('the path', 'must end with a name');
    call.authorize(query.isOfService ? subjectNamed(caller, name) : anyGrant());
    if (query.isOfService) this.#countAsCaller(call);
    const loading = this.catalog.loading();
    if (loading !== undefined) await loading;
    const render = ({ value }: Indexed<Answer>): Answer => {
      if (this.#isAwaited(call, query))
        throw new ProblemError('ensemble-away', 'the instances have not yet returned after a restore; try again');
      return value;
    };
    await this.catalog.views.during(caller, this.#define(call, query), (view) =>
      this.queries.answer(call, { view, render }),
    );
  }

  /** Whether the answer would lack a service whose instances have yet to return after a restore. Clients keep their list after an error. */
  #isAwaited({ caller, name }: ConsulCall, { isOfService }: CatalogQuery): boolean {
    const { names } = this.platform.awaited;
    const topic = name.toLowerCase();
    if (isOfService) return names.has(topic) && !this.catalog.rows(caller, topic).some(isUsable);
    return [...names].some(
      ([each, service]) =>
        mayDo(caller, 'reader', { kind: 'service', service }) && this.catalog.rows(caller, each).length === 0,
    );
  }

  /** Lists Consul's clients as callers of the service. Names and tags are put in lower case, because Consul ignores case, as DNS does. */
  #countAsCaller({ name, query }: ConsulCall): void {
    const service = name.toLowerCase();
    const tags = query.getAll('tag').map((tag) => tag.toLowerCase());
    this.platform.callers.sawRead(service, 'poll', 'Consul clients', CALLER_MS);
    this.platform.callers.sawFilter(service, 'Consul clients', { dns: { tags } }, CALLER_MS);
  }

  #define(call: ConsulCall, { isOfService, select, watched }: CatalogQuery): ViewDefinition<Answer> {
    const { caller, name, path, query } = call;
    const topic = isOfService ? name.toLowerCase() : EVERYTHING;
    const [tags, isPassingOnly, filter] = [query.getAll('tag'), call.flag('passing'), query.get('filter') ?? ''];
    // Nodes have no metadata, so no node matches a `node-meta` filter.
    const isEmpty = query.has('node-meta');
    return {
      key: JSON.stringify([path, tags, isPassingOnly, filter, isEmpty]),
      topic,
      compute: () => {
        const rows = isEmpty ? [] : this.catalog.rows(caller, topic);
        const value = jsonAnswer(select(rows, { name, tags, isPassingOnly, filter }));
        const digest = hash('sha256', watched(rows, name).map(digestOf).join(), 'buffer');
        return { value, identity: Buffer.concat([value.body, digest]) };
      },
    };
  }
}
