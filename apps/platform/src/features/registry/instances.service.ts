import type { RequestOf } from '@corral/api';
import {
  type InstanceOperations,
  INSTANCES,
  type InstancesQuery,
  noInstance,
  type ServiceRef,
} from '@corral/api/internal';
import { Registry } from '@corral/registry';
import type { InstanceSelector } from '@corral/registry/internal';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call, FeedState, Wait } from '../../core/operations/call.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import type { StoredReport } from './callers/caller-reports.js';
import { PlatformCallers } from './callers/platform-callers.js';
import { callerKey, streamCallerOf } from './callers/stream-caller.js';
import { type InstanceFilter, isFiltered, selectionOf } from './instance-list.js';
import { RegistryFeeds, type ServiceFeed, type ServiceState } from './registry-feeds.js';

type CallerReport = RequestOf<InstanceOperations['reportCaller']>;

/** Extracts the fields of a request's filter that say which instances its caller needs. */
const selectorOf = ({ metadata, tags, version, zone }: InstanceFilter): InstanceSelector => ({
  filter: { metadata, tags, version, zone },
});

/** Reads and watches of instances. They are answered from memory, which one watch for each service keeps up to date. */
@Injectable()
export class InstancesService extends ApiService<InstanceOperations> {
  protected readonly operations: Served<InstanceOperations> = {
    list: (request, { call }, wait) => this.#list(request, call, wait),
    get: ({ id, service }, { signal }) =>
      this.feeds.during(service, signal!, async ({ state }) => {
        const found = state?.instances.get(id);
        if (state === undefined || found === undefined) throw noInstance({ id, service });
        const event = { revision: state.revision, kind: 'full', text: JSON.stringify(found) };
        return { event, isCurrent: this.ensemble.isConnected && !state.stale };
      }),
    watch: (request, { call }, { absentMs, follow, revision }) => {
      const { service } = request;
      const caller = { selector: selectorOf(request), ...streamCallerOf(call, 'stream') };
      const resume = async (feed: ServiceFeed): Promise<void> => {
        if (isAhead(revision, feed.state?.revision)) await catchUp(this.ensemble, this.registry, service);
        const remove = this.callers.addStream(service, caller);
        return follow(feed).finally(() => remove(absentMs?.()));
      };
      return this.feeds.during(service, this.ensemble.deadline(), resume, request);
    },
    reportCaller: (request, { call }) => void this.#report(call, request),
  };

  constructor(
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
    ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly feeds: RegistryFeeds,
    readonly callers: PlatformCallers,
  ) {
    super(INSTANCES, ensemble);
  }

  /** Authorizes `watch` for a link that follows the service through its topic. @throws ProblemError */
  authorizeWatch(call: Call, request: object): void {
    this.authorize(call, 'watch', request);
  }

  /** Lists such a link as a caller, until the returned function is called. @throws ProblemError */
  addCaller(call: Call, service: string): (absentMs?: number) => void {
    return this.callers.addStream(service, { selector: selectorOf({}), ...streamCallerOf(call, 'stream') });
  }

  /** Serves `reportCaller` to a link, which renews the result with its next messages. */
  report(call: Call, request: object): StoredReport {
    this.authorize(call, 'reportCaller', request);
    return this.#report(call, request as CallerReport);
  }

  #report(call: Call, { id, service, ...report }: CallerReport): StoredReport {
    return this.callers.report(service, call.caller.name, callerKey(call, id), report);
  }

  #list(request: ServiceRef & InstancesQuery, call: Call, wait: Wait | undefined): FeedState | Promise<FeedState> {
    const { index, service } = request;
    const reader = call.callerHeader === undefined ? undefined : streamCallerOf(call, 'poll');
    if (reader?.kind !== 'observer') {
      const { name } = reader ?? call.caller;
      this.callers.sawRead(service, 'poll', name);
      if (isFiltered(request)) this.callers.sawFilter(service, name, selectorOf(request));
    }
    const { state: known } = this.feeds.get(service);
    if (wait === undefined && known !== undefined) return this.#select(known, request);
    return this.feeds.during(service, this.ensemble.deadline(), async (feed) => {
      if (isAhead(index, feed.state?.revision)) await catchUp(this.ensemble, this.registry, service);
      await wait?.(feed).finally(this.callers.addStream(service, reader ?? streamCallerOf(call, 'poll')));
      return this.#select(feed.state!, request);
    });
  }

  #select(state: ServiceState, request: ServiceRef & InstanceFilter): FeedState {
    return {
      event: selectionOf(request.service, state, request, this.config.httpAddress),
      isCurrent: this.ensemble.isConnected && !state.stale,
    };
  }
}

/** Whether a client that has `seen` may know more than a feed at `revision`. Revisions begin with a zxid. */
export function isAhead(seen: string | undefined, revision: string | undefined): boolean {
  if (seen === undefined || revision === undefined || seen === revision) return false;
  return Number.parseInt(seen, 16) >= Number.parseInt(revision, 16);
}

/**
 * Brings this platform's view of a service up to date, for a client that comes from a platform that was further. It would otherwise go back
 * in time and lose new instances. If the ensemble does not answer, the client gets what there is.
 */
export async function catchUp(ensemble: Ensemble, registry: Registry, service: string): Promise<void> {
  if (!ensemble.isConnected) return;
  const { client } = ensemble;
  const path = registry.layout.service(service);
  const call = { signal: ensemble.deadline() };
  const catchingUp = async (): Promise<void> => {
    await client.sync(path, call);
    // The events have arrived. In this turn the view asks for their znodes, and replies come in order.
    await ensemble.clock.nextTurn();
    await client.exists(path, call);
    await registry.caughtUp(service, '');
    await ensemble.clock.nextTurn();
  };
  await ensemble.within(catchingUp()).catch(() => undefined);
}
