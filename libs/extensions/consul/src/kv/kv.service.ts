import { anyGrant } from '@corral/api/internal';
import type { Scope } from '@corral/live-config';
import { type Caller, type ChangeListener, ChangeSignal, mayDo, numbersOf, onceForEach } from '@corral/serving';
import { keepTrying } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import type { ConsulCall } from '../http/consul-call.js';
import { LOOSE_APPLICATION, namespaceOfKey, ROOT_SCOPE } from '../keys/key-place.js';
import { ConsulPlatform, Ensemble, type FeedTarget, type SubscriberFeed } from '../platform.js';
import { sharedBarrier } from '../queries/barrier.js';
import { BlockingQueries, indexSeenBy } from '../queries/blocking-queries.js';
import { EVERYTHING, type ViewDefinition } from '../queries/derived-views.js';
import type { Indexed, IndexedView } from '../queries/indexed-view.js';
import type { KeysState } from './indexes/key-history.js';
import { emptyIndex, zxidOfIndex } from './indexes/key-indexes.js';
import { KvQuery, type KvSource } from './kv-query.js';
import { type KvRequest, readKvRequest } from './kv-request.js';
import { type KvResult, resultAcross, resultReader } from './kv-results.js';
import { type Poll, PollingSubscribers } from './polling-subscribers.js';
import { masksSecrets, ReleaseLoader } from './release-loader.js';
import { ScopeTree, type VersionedScope } from './scope-tree.js';

/** Holds the keys of one scope, at the release that a feed shows. */
class ApplicationView {
  readonly changes = new ChangeSignal();
  #state: KeysState | undefined;
  #revision: string | undefined;
  #following: AbortController | undefined;
  #hasEnded = false;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly feed: SubscriberFeed,
    private readonly loader: ReleaseLoader,
    private readonly target: { readonly scope: Scope; readonly isMasked: boolean },
  ) {
    const ended = new Promise<void>((resolve) => {
      const end = (): void => {
        this.#hasEnded = true;
        resolve();
      };
      feed.onChange({ changed: () => this.#follow(), ended: end });
    });
    loader.retain(target.scope, ended);
  }

  /** The revision names the releases of the application and of the defaults that `read` shows. */
  get revision(): string {
    return this.#revision!;
  }

  read(): KeysState {
    return this.#state!;
  }

  /**
   * Returns a promise that a read must await if the view is behind its feed. While the ensemble is unreachable, the last loaded release is
   * served.
   */
  loading(): Promise<void> | undefined {
    if (this.#revision === this.feed.event!.revision) return undefined;
    return this.#revision === undefined || this.ensemble.isConnected ? this.#update() : undefined;
  }

  /** Resolves when the view shows all that the ensemble had acknowledged before the call. */
  readonly catchUp = sharedBarrier(async () => {
    await this.ensemble.client.sync('/', { signal: this.ensemble.deadline() });
    await this.ensemble.within(this.feed.reread());
    await this.#update();
  });

  /**
   * Updates the view after a change, and retries on failure for the sake of blocking queries. Other reads report the failure themselves.
   */
  #follow(): void {
    this.#following?.abort('replaced');
    const { signal } = (this.#following = new AbortController());
    const timers = this.ensemble.clock.background;
    void keepTrying({ timers, signal, isFinal: () => this.#hasEnded }, this.#update);
  }

  readonly #update = sharedBarrier(async () => {
    while (this.#revision !== this.feed.event!.revision) {
      const { revision } = this.feed.event!;
      this.#state = await this.loader.load(this.target.scope, numbersOf(revision), this.target.isMasked);
      this.#revision = revision;
      this.changes.wake();
    }
  });
}

type ScopeList = Indexed<readonly VersionedScope[]>;

/** The source of a list whose keys may be in several scopes. It reads them again whenever one of the scopes has changed. */
class PrefixSource implements KvSource {
  #loaded: { readonly scopes: ScopeList; readonly result: KvResult } | undefined;

  constructor(
    private readonly view: IndexedView<readonly VersionedScope[]>,
    private readonly load: (scopes: ScopeList) => Promise<KvResult>,
  ) {}

  /** The result exists only after `refresh` has resolved. */
  result(): KvResult {
    return this.#loaded!.result;
  }

  async refresh(): Promise<void> {
    const scopes = this.view.read();
    if (scopes === this.#loaded?.scopes) return;
    const result = await this.load(scopes);
    // Loads may overtake each other, and a result must never be replaced by an older one.
    if (this.#loaded === undefined || BigInt(scopes.index) > BigInt(this.#loaded.scopes.index))
      this.#loaded = { scopes, result };
  }

  async catchUp(): Promise<void> {
    await this.view.catchUp();
    await this.refresh();
  }

  listen({ changed, ended }: ChangeListener): () => void {
    const follow = (): void => void this.refresh().then(changed, ended);
    // A scope may have changed while the first result was being loaded.
    follow();
    return this.view.changes.listen({ changed: follow, ended });
  }
}

/** The longest pause between two reads of one series. */
const GAP_MS_MAX = 1_000;

interface Series<State> {
  readonly source: WeakRef<object>;
  readonly state: State;
  readonly contexts: Set<string>;
  readAtMs: number;
}

/**
 * Spring loads the contexts of an application with one request each, so a release between two of them would give it half of each.
 * Quick reads of different contexts on one connection therefore get the release of the first. Its index then ends the next wait at once.
 */
class ContextSeries<State> {
  readonly #byConnection = new WeakMap<object, Series<State>>();

  read(connection: object, source: { read(): State }, context: string, nowMs: number): State {
    let series = this.#byConnection.get(connection);
    if (series?.source.deref() !== source || series.contexts.has(context) || nowMs - series.readAtMs > GAP_MS_MAX) {
      series = { source: new WeakRef(source), state: source.read(), contexts: new Set(), readAtMs: nowMs };
      this.#byConnection.set(connection, series);
    }
    series.contexts.add(context);
    series.readAtMs = nowMs;
    return series.state;
  }

  /** After any other read, the connection may know a newer release. */
  end(connection: object): void {
    this.#byConnection.delete(connection);
  }
}

/**
 * A wait on a shared context ends after this time. Spring polls its contexts in turn, and must return to its own before it counts as a lost
 * subscriber.
 */
const SHARED_WAIT_MS_MAX = 2_000;
/** A subscriber's poll ends after this time, so that it soon registers again if its record was lost with the platform's session. */
const SUBSCRIBER_WAIT_MS_MAX = 20_000;
/** A plain read waits this long for the writes of other platforms, and then gets the last known state. */
const CATCH_UP_MS_MAX = 2_000;

/**
 * Returns the target of the feed for a scope. A feed always belongs to an application, so the keys of the defaults are read through the
 * application of the loose keys.
 */
function targetOf(
  caller: Caller,
  { application = LOOSE_APPLICATION, namespace }: Scope,
  instanceId?: string,
): FeedTarget {
  const labels: FeedTarget['labels'] = instanceId === undefined ? {} : { node: instanceId };
  const target = { namespace, application, profiles: [], instanceId, labels };
  return masksSecrets(caller, namespace) ? { ...target, masksSecrets: true } : target;
}

const mayRead = (caller: Caller, { namespace }: Scope): boolean =>
  mayDo(caller, 'reader', { kind: 'namespace', namespace });

const render = ({ value }: Indexed<KvResult>): KvResult['answer'] => value.answer;

interface Waiting {
  /** Whether the caller may have loaded a release that was withdrawn, although its index is still that of the present one. */
  readonly mustReload?: boolean;
  readonly waitMsMax?: number | undefined;
  /** A read calls this whenever the caller turns out to hold the present result. */
  readonly onHeld?: (() => void) | undefined;
}

/** This service answers KV reads from releases. */
@Injectable()
export class KvService {
  @Inject(Ensemble) private readonly ensemble!: Ensemble;
  @Inject(ConsulPlatform) private readonly platform!: ConsulPlatform;
  @Inject(ReleaseLoader) private readonly loader!: ReleaseLoader;
  @Inject(ScopeTree) private readonly tree!: ScopeTree;
  @Inject(PollingSubscribers) private readonly subscribers!: PollingSubscribers;
  @Inject(BlockingQueries) private readonly queries!: BlockingQueries;
  /** The views end with their feeds. */
  readonly #viewsOf = onceForEach((_feed: object): { own?: ApplicationView; defaults?: ApplicationView } => ({}));
  readonly #series = new ContextSeries<KeysState>();
  /** The lists that are being read. All callers that ask for one of them meanwhile share the read. */
  readonly #listing = new Map<ScopeList, Promise<KvResult>>();

  read(call: ConsulCall): Promise<void> {
    const request = readKvRequest(call.name, call.query);
    const { namespace, scope } = request;
    call.authorize(namespace === undefined ? anyGrant() : { kind: 'namespace', namespace });
    if (scope === undefined || !mayRead(call.caller, scope)) return this.#readAcross(call, request);
    return this.#readOne(call, request, scope);
  }

  /** Makes the next read of this connection show its own write, even if it is in the midst of Spring's contexts. */
  noteWrite(call: ConsulCall): void {
    this.#series.end(call.connection);
  }

  async #readOne(call: ConsulCall, request: KvRequest, scope: Scope): Promise<void> {
    const { ensemble } = this;
    const target = targetOf(call.caller, scope, call.nodeName);
    const isMasked = target.masksSecrets === true;
    const isBlocking = indexSeenBy(call) !== undefined;
    const isSubscriber = isBlocking && call.nodeName !== undefined && !isMasked && scope.application !== undefined;
    const poll = isSubscriber ? await this.subscribers.begin(call, target) : undefined;
    try {
      await this.platform.feeds.during(target, ensemble.deadline(), async (feed) => {
        const level = scope.application === undefined ? 'defaults' : 'own';
        const view = (this.#viewsOf(feed)[level] ??= new ApplicationView(ensemble, feed, this.loader, {
          scope,
          isMasked,
        }));
        const loading = view.loading();
        if (loading !== undefined) await loading;
        if (this.#wantsLatest(call)) await ensemble.within(view.catchUp(), CATCH_UP_MS_MAX).catch(() => undefined);
        await this.#answerFrom(call, request, view, poll);
        poll?.wasGiven(view.revision);
      });
    } finally {
      poll?.end();
    }
  }

  /** By default, Consul's leader answers a read, so pipelines expect to read what they have written through any server. */
  #wantsLatest(call: ConsulCall): boolean {
    const { query } = call;
    return (
      indexSeenBy(call) === undefined && !query.has('stale') && !query.has('consistent') && this.ensemble.isConnected
    );
  }

  #answerFrom(
    call: ConsulCall,
    request: KvRequest,
    view: ApplicationView,
    poll: Poll | undefined,
  ): Promise<void> | void {
    const isShared = request.scope!.application === undefined;
    const resultOf = resultReader(request, call.nodeName !== undefined && !isShared);
    const source: KvSource = {
      result: () => resultOf(view.read()),
      listen: (listener) => view.changes.listen(listener),
      catchUp: view.catchUp,
    };
    if (request.isContext && isShared) return this.#answerShared(call, request, source);
    if (request.isContext && indexSeenBy(call) === undefined && !call.query.has('consistent')) {
      const { answer, index } = resultOf(
        this.#series.read(call.connection, view, request.key, this.ensemble.clock.nowMs()),
      );
      return this.queries.send(call, answer, String(index));
    }
    this.#series.end(call.connection);
    const waiting = poll && {
      waitMsMax: SUBSCRIBER_WAIT_MS_MAX,
      mustReload: poll.hasHadLater(view.revision),
      onHeld: () => poll.holds(view.revision),
    };
    return this.#answer(call, request, source, waiting);
  }

  /**
   * Answers a read of a shared context. While that is empty, any release in the namespace ends the wait, because Spring would otherwise not
   * poll its other contexts until the wait is over.
   */
  async #answerShared(call: ConsulCall, request: KvRequest, own: KvSource): Promise<void> {
    const waitMsMax = call.nodeName === undefined ? undefined : SHARED_WAIT_MS_MAX;
    await this.tree.ready();
    await this.tree.views.during(call.caller, this.#scopesBelow(call.caller, `${request.namespace}/`), (scopes) => {
      const source: KvSource = {
        result: () => {
          const result = own.result();
          if (!result.isEmpty) return result;
          const zxid = scopes
            .read()
            .value.reduce((newest, { version }) => Math.max(newest, version), zxidOfIndex(result.index));
          return { ...result, index: emptyIndex(zxid) };
        },
        listen: (listener) => {
          const stops = [own.listen(listener), scopes.changes.listen(listener)];
          return () => stops.forEach((stop) => stop());
        },
        catchUp: async () => void (await Promise.all([own.catchUp(), scopes.catchUp()])),
      };
      return this.#answer(call, request, source, { waitMsMax });
    });
  }

  /**
   * Answers a read whose keys may be in several scopes. It names no application to subscribe to, so it takes no part in the stages of a
   * rollout.
   */
  async #readAcross(call: ConsulCall, request: KvRequest): Promise<void> {
    const { caller } = call;
    await this.tree.ready();
    if (request.scope === undefined || this.ensemble.isConnected) await this.tree.catchUp();
    // A key outside any namespace is reported as missing to a caller without access. Once such keys exist, the caller is refused instead.
    if (request.scope !== undefined && this.tree.versionOf(ROOT_SCOPE) !== undefined)
      call.authorize({ kind: 'namespace', namespace: ROOT_SCOPE.namespace });
    const load = (scopes: ScopeList): Promise<KvResult> => {
      const listing =
        this.#listing.get(scopes) ??
        this.loader
          .loadStable(caller, request.scope === undefined ? scopes.value : [])
          .then((all) => resultAcross(all, request))
          .finally(() => this.#listing.delete(scopes));
      this.#listing.set(scopes, listing);
      return listing;
    };
    const definition = { ...this.#scopesBelow(caller, request.key), key: JSON.stringify(request) };
    await this.tree.views.during(caller, definition, async (view) => {
      const source = new PrefixSource(view, load);
      await source.refresh();
      return this.#answer(call, request, source);
    });
  }

  #scopesBelow(caller: Caller, prefix: string): ViewDefinition<readonly VersionedScope[]> {
    return {
      key: prefix,
      topic: namespaceOfKey(prefix) ?? EVERYTHING,
      compute: () => {
        const value = this.tree.scopesBelow(prefix).filter((scope) => mayRead(caller, scope));
        // The keys of an application change with the defaults too, which the prefix may not cover.
        const defaults = [...new Set(value.map(({ namespace }) => namespace))].map((name) =>
          this.tree.versionOf({ namespace: name }),
        );
        return { value, identity: JSON.stringify([value, defaults]) };
      },
    };
  }

  async #answer(
    call: ConsulCall,
    request: KvRequest,
    source: KvSource,
    { mustReload, onHeld, waitMsMax }: Waiting = {},
  ): Promise<void> {
    const view = new KvQuery(source, request.isContext);
    if (indexSeenBy(call) === undefined) return this.queries.answer(call, { view, render });
    if (mustReload === true && indexSeenBy(call) === view.read().index) view.outbid();
    // A release that leaves the result as it is has reached a waiting caller too.
    const changed = (): void => void (view.update() || view.changes.listeners === 0 || onHeld?.());
    const stop = source.listen({ changed, ended: (reason) => view.changes.end(reason) });
    try {
      await this.queries.answer(call, { view, render, onHeld, waitMsMax });
    } finally {
      stop();
    }
  }
}
