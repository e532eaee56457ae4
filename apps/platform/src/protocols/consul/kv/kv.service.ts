import { anyGrant } from '@corral/api/internal';
import { ConfigStore, type Scope } from '@corral/live-config';
import { describeScope } from '@corral/live-config/internal';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { onceForEach } from '../../../core/feeds/once-for-each.js';
import { inBatches } from '../../../core/in-batches.js';
import { type Caller, hasRole, mayDo } from '../../../core/security/access.js';
import { ConfigFeeds, type FeedTarget } from '../../../features/config/subscriptions/config-feeds.js';
import { type Answer, MISSING } from '../http/answer.js';
import type { ConsulCall } from '../http/consul-call.js';
import { BlockingQueries, indexSeenBy } from '../queries/blocking-queries.js';
import { EVERYTHING, type ViewDefinition } from '../queries/derived-views.js';
import type { Indexed } from '../queries/indexed-view.js';
import { ApplicationView } from './application-view.js';
import { ContextSeries } from './context-series.js';
import { isList, kvAnswer, type KvRequest, readKvRequest, SHARED_CONTEXT } from './kv-request.js';
import { PollingSubscribers } from './polling-subscribers.js';
import type { ReleaseKeys } from './release-keys.js';
import { ReleaseLoader } from './release-loader.js';
import { ScopeTree, type VersionedScope } from './scope-tree.js';

/** Spring polls its contexts in turn. While it waits on the shared ones, it must not be away long enough to count as lost. */
const SHARED_WAIT_MS_MAX = 2_000;
/** A subscriber whose record has ended with the platform's session is back within this time. */
const SUBSCRIBER_WAIT_MS_MAX = 20_000;
const ANSWERS_MAX = 64;
/** A whole context of Spring's, as a folder or as a file. */
const WHOLE_CONTEXT = /^[^/]+\/[^/]+\/?$/;

/** Viewers never get secrets, and are no subscribers. */
function targetOf(caller: Caller, { application, namespace }: Scope, instanceId?: string): FeedTarget {
  const labels: FeedTarget['labels'] = instanceId === undefined ? {} : { node: instanceId };
  const target = { namespace, application, profiles: [], instanceId, labels };
  return hasRole(caller, 'reader', { kind: 'namespace', namespace }) ? target : { ...target, masksSecrets: true };
}

const answersOf = onceForEach((_state: Indexed<ReleaseKeys>) => new Map<string, Answer>());

/** Encodes each answer once for all who wait for it. */
function rendererOf(request: KvRequest): (state: Indexed<ReleaseKeys>) => Answer {
  const { form, key, separator } = request;
  const name = JSON.stringify([form, key, separator]);
  return (state) => {
    const answers = answersOf(state);
    const known = answers.get(name);
    if (known !== undefined) return known;
    const answer = kvAnswer(isList(request) ? state.value.list(key) : state.value.get(key), request, state.index);
    if (answers.size < ANSWERS_MAX) answers.set(name, answer);
    return answer;
  };
}

/** KV reads, as a view of releases. */
@Injectable()
export class KvService {
  @Inject(Ensemble) private readonly ensemble!: Ensemble;
  @Inject(ConfigFeeds) private readonly feeds!: ConfigFeeds;
  @Inject(ConfigStore) private readonly store!: ConfigStore;
  @Inject(ReleaseLoader) private readonly loader!: ReleaseLoader;
  @Inject(ScopeTree) private readonly tree!: ScopeTree;
  @Inject(PollingSubscribers) private readonly subscribers!: PollingSubscribers;
  @Inject(BlockingQueries) private readonly queries!: BlockingQueries;
  /** By their feeds, with which they end. */
  readonly #views = new WeakMap<object, ApplicationView>();
  readonly #series = new ContextSeries<Indexed<ReleaseKeys>>();
  /** Lists that are being read, by the state that they answer. */
  readonly #listing = new Map<object, Promise<Answer>>();

  read(call: ConsulCall): Promise<void> {
    const request = readKvRequest(call.name, call.query);
    const { application, namespace } = request;
    call.authorize(namespace === undefined ? anyGrant() : { kind: 'namespace', namespace });
    if (application === undefined || application === SHARED_CONTEXT) return this.#readAcross(call, request);
    return this.#readOne(call, request, targetOf(call.caller, { namespace: namespace!, application }, call.nodeName));
  }

  async #readOne(call: ConsulCall, request: KvRequest, target: FeedTarget): Promise<void> {
    const { ensemble } = this;
    const isBlocking = indexSeenBy(call) !== undefined;
    const isSubscriber = isBlocking && target.instanceId !== undefined && target.masksSecrets !== true;
    const poll = isSubscriber ? await this.subscribers.begin(call, target) : undefined;
    const render = rendererOf(request);
    try {
      await this.feeds.during(target, ensemble.deadline(), async (feed) => {
        const view = this.#views.get(feed) ?? new ApplicationView(ensemble, feed, this.loader, target);
        this.#views.set(feed, view);
        const loading = view.loading();
        if (loading !== undefined) await loading;
        if (!isBlocking && !call.query.has('consistent') && WHOLE_CONTEXT.test(request.key)) {
          const state = this.#series.read(call.connection, view, request.key, ensemble.clock.nowMs());
          return this.queries.send(call, render(state), state.index);
        }
        this.#series.end(call.connection);
        const onHeld = poll && (({ revision }: ReleaseKeys): void => poll.holds(revision));
        return this.queries.answer(call, { view, render, onHeld, waitMsMax: poll && SUBSCRIBER_WAIT_MS_MAX });
      });
    } finally {
      poll?.end();
    }
  }

  /** Any release of the namespace ends such a wait. Spring would otherwise sit out the shared contexts before it sees its own. */
  async #readAcross(call: ConsulCall, request: KvRequest): Promise<void> {
    const { caller, nodeName } = call;
    const isShared = request.application === SHARED_CONTEXT;
    const isEmpty = isShared || !isList(request);
    await this.tree.ready();
    if (!isEmpty) await this.tree.catchUp();
    const render = (state: Indexed<readonly Scope[]>): Answer | Promise<Answer> => {
      if (isEmpty) return MISSING;
      const listing =
        this.#listing.get(state) ?? this.#list(caller, request, state).finally(() => this.#listing.delete(state));
      this.#listing.set(state, listing);
      return listing;
    };
    const waitMsMax = isShared && nodeName !== undefined ? SHARED_WAIT_MS_MAX : undefined;
    await this.tree.views.during(caller, this.#scopesFor(caller, request), (view) =>
      this.queries.answer(call, { view, render, waitMsMax }),
    );
  }

  #scopesFor(caller: Caller, request: KvRequest): ViewDefinition<readonly VersionedScope[]> {
    const isWanted = (namespace: string): boolean =>
      (namespace === request.namespace || namespace.startsWith(request.key)) &&
      mayDo(caller, 'reader', { kind: 'namespace', namespace });
    return {
      key: JSON.stringify(request),
      topic: request.namespace ?? EVERYTHING,
      compute: () => {
        const value = this.tree.namespaces().flatMap((name) => (isWanted(name) ? this.tree.scopesOf(name) : []));
        return { value, identity: JSON.stringify(value) };
      },
    };
  }

  /** Such a list names no application to subscribe to, so it takes no part in stages. */
  async #list(caller: Caller, request: KvRequest, { index, value }: Indexed<readonly Scope[]>): Promise<Answer> {
    const isListed = ({ application = SHARED_CONTEXT, namespace }: Scope): boolean =>
      application !== SHARED_CONTEXT && describeScope({ namespace, application }).startsWith(request.key);
    const needed = value.filter((scope) => scope.application === undefined || isListed(scope));
    const statuses = await inBatches(needed, (scope) => this.store.status(scope, { signal: this.ensemble.deadline() }));
    const releases = new Map(statuses.map(({ release, scope }) => [describeScope(scope), release]));
    const present = statuses.filter(({ removal, scope }) => removal === undefined && isListed(scope));
    const all = await inBatches(present, ({ release, scope }) =>
      this.loader.load(targetOf(caller, scope), `${release}.${releases.get(scope.namespace) ?? 0}`),
    );
    const pairs = all.flatMap((keys) => keys.list(request.key));
    return kvAnswer(pairs, request, index);
  }
}
