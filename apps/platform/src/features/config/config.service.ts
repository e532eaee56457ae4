import type {
  ApplicationList,
  NamespaceList,
  ReleaseList,
  RolloutList,
  SpringStates,
  SpringTakeover,
  SubscriberList,
} from '@corral/api';
import {
  type AcknowledgementReport,
  type ConfigSnapshot,
  ConfigStore,
  type PreflightReport,
  type ReleaseInfo,
  type ReleaseResult,
  type Scope,
  type ScopeStatus,
} from '@corral/live-config';
import { type ReleaseDiff, SessionlessSubscribers, type SubscriberRegistration } from '@corral/live-config/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ProblemError } from '../../core/errors/problem.js';
import type { Call, FeedState, Wait } from '../../core/operations/call.js';
import { anyGrant, Operation } from '../../core/operations/operation.decorator.js';
import { hasRole, mayDo, ownerOf, type Subject } from '../../core/security/access.js';
import { authorizeReader } from '../../core/security/authorize.js';
import { ConfigFeed, eventOf } from './config-feed.js';
import { ConfigFeeds, type FeedTarget } from './config-feeds.js';
import { AcknowledgementDto } from './dto/acknowledgement.dto.js';
import { PreflightDto } from './dto/preflight.dto.js';
import { CheckReleaseDto, PublishDto } from './dto/publish.dto.js';
import { ApplicationsQuery, DiffQuery, HistoryQuery } from './dto/queries.dto.js';
import { RemovalQuery } from './dto/removal.dto.js';
import { RollbackDto } from './dto/rollback.dto.js';
import { AbortDto, PromoteDto } from './dto/rollout.dto.js';
import { SchemaDto } from './dto/schema.dto.js';
import { SpringImportDto } from './dto/spring-import.dto.js';
import { WaitDto } from './dto/wait.dto.js';
import { FallbackFeed } from './fallback-feed.js';
import { acknowledgementOf, instanceOf, POLLER_LINGER_MS } from './hosted-watch.js';
import { registerUnlessOutage } from './outage-registration.js';
import { changeOf, contentOf, noteOf, rolloutOf } from './release-request.js';
import { SpringLayout } from './spring-layout.js';

/** A release reads, validates and writes; the ensemble gets this long for it, and more while it still answers. */
const RELEASE_MS_MAX = 10_000;

/** What a watcher of a configuration is served from. */
export interface ConfigWatch {
  readonly feed: ConfigFeed;
  /** Whether the ensemble is reachable now. */
  readonly isConnected: () => boolean;
  /** Of a watcher that counts as a subscriber. */
  readonly registration: SubscriberRegistration | undefined;
}

const theNamespace = (namespace: string): Subject => ({ kind: 'namespace', namespace });
const itsNamespace = ({ namespace }: Scope): Subject => theNamespace(namespace);

const READER = { role: 'reader', on: itsNamespace } as const;
const WRITER = { role: 'writer', on: itsNamespace } as const;
const PUBLISHER = {
  role: (_scope: Scope, { schemas }: CheckReleaseDto) => (schemas === undefined ? 'writer' : 'admin'),
  on: itsNamespace,
} as const;
const ADMIN = { role: 'admin', on: itsNamespace } as const;

/** How a watcher that counts as a subscriber begins. */
export interface Subscribing {
  /** Whether it already has a configuration. */
  readonly isResuming: boolean;
}

/** Viewers never get secrets. */
const asSeenBy = ({ caller }: Call, target: FeedTarget): FeedTarget =>
  hasRole(caller, 'reader', itsNamespace(target)) ? target : { ...target, masksSecrets: true };

/** The operations of live configuration. The history of releases is their journal. */
@Injectable()
export class ConfigService {
  constructor(
    private readonly store: ConfigStore,
    private readonly feeds: ConfigFeeds,
    private readonly hosted: SessionlessSubscribers,
    private readonly spring: SpringLayout,
    private readonly ensemble: Ensemble,
  ) {}

  @Operation({ role: 'reader', on: anyGrant })
  async namespaces({ caller }: Call): Promise<NamespaceList> {
    const names = await this.store.listNamespaces(this.#inTime());
    return { namespaces: names.filter((namespace) => mayDo(caller, 'reader', theNamespace(namespace))) };
  }

  @Operation({ role: 'reader', on: theNamespace })
  async applications(_call: Call, namespace: string, query: ApplicationsQuery): Promise<ApplicationList> {
    return { applications: await this.store.listApplications(namespace, { ...query, ...this.#inTime() }) };
  }

  @Operation({ role: 'reader', on: anyGrant })
  async rollouts({ caller }: Call): Promise<RolloutList> {
    const rollouts = await this.store.rollouts(this.#inTime());
    return { rollouts: rollouts.filter(({ scope }) => mayDo(caller, 'reader', itsNamespace(scope))) };
  }

  /** With `isSubscriber` the caller stays a subscriber for a while after the answer. */
  @Operation(READER)
  async effective(call: Call, target: FeedTarget, isSubscriber = false, wait?: Wait): Promise<FeedState> {
    const registration = isSubscriber ? await this.#host(call, target) : undefined;
    try {
      return await this.feeds.during(asSeenBy(call, target), this.ensemble.deadline(), async (feed) => {
        const stateOf = (event = feed.event!): FeedState => ({
          event,
          isCurrent: this.ensemble.isConnected && !feed.isStale,
        });
        if (wait !== undefined) await wait(feed, stateOf);
        const isNew =
          wait === undefined && registration?.known.release === 0 && registration.known.defaultsRelease === 0;
        const fallback = isNew ? await this.#fallback(target, feed) : undefined;
        return stateOf(fallback && eventOf(fallback));
      });
    } finally {
      registration?.end(POLLER_LINGER_MS);
    }
  }

  /** With `subscribing` the caller is a subscriber while it watches. */
  @Operation(READER)
  async watch(
    call: Call,
    target: FeedTarget,
    subscribing: Subscribing | undefined,
    follow: (watch: ConfigWatch) => Promise<void>,
  ): Promise<void> {
    const registration = subscribing && (await this.#host(call, target));
    const isConnected = (): boolean => this.ensemble.isConnected;
    try {
      await this.feeds.during(asSeenBy(call, target), this.ensemble.deadline(), async (shared) => {
        const fallback = subscribing?.isResuming === false ? await this.#fallback(target, shared) : undefined;
        if (fallback === undefined) return follow({ feed: shared, isConnected, registration });
        const feed = new FallbackFeed(fallback, shared);
        const ended = new AbortController();
        const catchUp = (): void => feed.catchUp();
        this.hosted.starts.answered(instanceOf(target), fallback, ended.signal).then(catchUp, catchUp);
        return follow({ feed, isConnected, registration }).finally(() => {
          feed.close();
          ended.abort();
        });
      });
    } finally {
      registration?.end();
    }
  }

  @Operation(READER)
  async acknowledge({ caller }: Call, scope: Scope, instanceId: string, input: AcknowledgementDto): Promise<void> {
    authorizeReader(caller, itsNamespace(scope), 'acknowledge releases');
    const { error, profiles = [], revision } = input;
    const subscriber = { instanceId, profiles, owner: ownerOf(caller) };
    if (!this.ensemble.isConnected) await this.ensemble.connected();
    return this.ensemble.within(this.hosted.acknowledge(scope, subscriber, acknowledgementOf(revision, error)));
  }

  @Operation(READER)
  async subscribers(_call: Call, scope: Scope): Promise<SubscriberList> {
    const options = this.#inTime();
    const [{ release, rollout }, all] = await Promise.all([
      this.store.status(scope, options),
      this.store.subscribers(scope, options),
    ]);
    const own = scope.application === undefined ? 'defaultsRelease' : 'release';
    const expected = new Set([release, rollout?.release]);
    return { release, subscribers: all.map((one) => ({ ...one, lags: !expected.has(one[own]) })) };
  }

  @Operation(READER)
  status(_call: Call, scope: Scope): Promise<ScopeStatus> {
    return this.store.status(scope, this.#inTime());
  }

  @Operation(READER)
  async history(_call: Call, scope: Scope, query: HistoryQuery): Promise<ReleaseList> {
    return { releases: await this.store.history(scope, { ...query, ...this.#inTime() }) };
  }

  @Operation(READER)
  release(_call: Call, scope: Scope, release: number): Promise<ReleaseInfo> {
    return this.store.release(scope, release, this.#inTime());
  }

  @Operation(READER)
  acknowledgement(_call: Call, scope: Scope, release: number): Promise<AcknowledgementReport> {
    return this.store.acknowledgement(scope, release, this.#inTime());
  }

  @Operation(READER)
  diff(_call: Call, scope: Scope, { from, to }: DiffQuery): Promise<ReleaseDiff> {
    return this.store.diff(scope, from, to, this.#inTime());
  }

  @Operation(PUBLISHER)
  publish(call: Call, scope: Scope, input: PublishDto): Promise<ReleaseResult> {
    const { caller } = call;
    const { rollout, source, strategy, wait } = input;
    const request = {
      scope,
      ...contentOf(input),
      ...noteOf(input, caller),
      rollout: rolloutOf(rollout),
      source,
      strategy,
    };
    return this.feeds.writing(
      awaitingSubscribers(call, wait, () =>
        this.#releasing(wait, (signal) => this.store.publish(request, { wait, signal })),
      ),
    );
  }

  /** The release that `publish` would make; nothing is written. */
  @Operation(PUBLISHER)
  check(_call: Call, scope: Scope, input: CheckReleaseDto): Promise<ReleaseInfo> {
    return this.#releasing(undefined, (signal) => this.store.check({ scope, ...contentOf(input) }, { signal }));
  }

  @Operation(WRITER)
  preflight(_call: Call, scope: Scope, { defaults, timeoutMs, ...input }: PreflightDto): Promise<PreflightReport> {
    const options = {
      defaults: defaults?.map(changeOf),
      timeoutMs,
      ...this.#inTime(RELEASE_MS_MAX + (timeoutMs ?? 0)),
    };
    return this.store.preflight({ scope, ...contentOf(input) }, options);
  }

  @Operation({
    role: (_scope: Scope, _release: number, { withSchemas }: RollbackDto) =>
      withSchemas === true ? 'admin' : 'writer',
    on: itsNamespace,
  })
  rollback(call: Call, scope: Scope, release: number, input: RollbackDto): Promise<ReleaseResult> {
    const { caller } = call;
    const { rollout, strategy, wait, withSchemas } = input;
    const options = {
      ...noteOf(input, caller),
      withSchemas,
      strategy,
      rollout: rolloutOf(rollout),
      wait,
    };
    return this.feeds.writing(
      awaitingSubscribers(call, wait, () =>
        this.#releasing(wait, (signal) => this.store.rollback(scope, release, { ...options, signal })),
      ),
    );
  }

  @Operation(WRITER)
  promote(_call: Call, scope: Scope, { release, stage }: PromoteDto): Promise<ScopeStatus> {
    return this.feeds.writing(this.store.promote(scope, { release, stage, ...this.#inTime() }));
  }

  @Operation(WRITER)
  abort(_call: Call, scope: Scope, { reason }: AbortDto): Promise<ScopeStatus> {
    return this.feeds.writing(this.store.abort(scope, reason, this.#inTime()));
  }

  @Operation(ADMIN)
  remove({ caller }: Call, scope: Scope, { force, ...note }: RemovalQuery): Promise<ScopeStatus> {
    return this.feeds.writing(
      this.store.remove(scope, { ...noteOf(note, caller), force, ...this.#inTime(RELEASE_MS_MAX) }),
    );
  }

  @Operation(READER)
  async schema(_call: Call, scope: Scope, name: string): Promise<unknown> {
    const schema = await this.store.getSchema(scope, name, this.#inTime());
    if (schema === undefined) throw new ProblemError('not-found', `there is no schema for ${name}`);
    return schema;
  }

  /** Without `input` the schema is removed. */
  @Operation(ADMIN)
  setSchema({ caller }: Call, scope: Scope, name: string, input?: SchemaDto): Promise<ReleaseResult> {
    const note = noteOf(input ?? {}, caller);
    return this.feeds.writing(
      this.#releasing(undefined, (signal) => this.store.setSchema(scope, name, input?.schema, { ...note, signal })),
    );
  }

  @Operation({ role: 'reader', on: theNamespace })
  springState(_call: Call, namespace: string): Promise<SpringStates> {
    return this.spring.state(namespace);
  }

  @Operation({ role: 'writer', on: theNamespace })
  importSpring({ caller }: Call, namespace: string, input: SpringImportDto): Promise<SpringTakeover> {
    return this.feeds.writing(this.spring.take(namespace, input, caller));
  }

  /** `checkSubscriber` has seen that the target names its instance. */
  #host({ caller }: Call, target: FeedTarget): Promise<SubscriberRegistration> {
    const { instanceId, labels, profiles, ...scope } = target;
    authorizeReader(caller, itsNamespace(scope), 'subscribe');
    return registerUnlessOutage(this.ensemble, target, () =>
      this.hosted.host(scope, { instanceId: instanceId!, labels, profiles, owner: ownerOf(caller) }),
    );
  }

  /** What a new subscriber starts on, if running instances have rejected what the feed shows. */
  async #fallback(target: FeedTarget, feed: ConfigFeed): Promise<ConfigSnapshot | undefined> {
    if (!this.ensemble.isConnected) return undefined;
    const { revision } = feed.event!;
    const options = { masksSecrets: target.masksSecrets === true, ...this.#inTime() };
    // The feed keeps its last state when znodes are damaged, and a start must not fail where it does not.
    const fallback = await this.hosted.starts
      .fallback(instanceOf(target), acknowledgementOf(revision, undefined), options)
      .catch(() => undefined);
    return feed.event!.revision === revision ? fallback : undefined;
  }

  #inTime(ms?: number): { signal: AbortSignal } {
    return { signal: this.ensemble.deadline(ms) };
  }

  #releasing<T>(wait: WaitDto | undefined, release: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const deadline = this.ensemble.deadline(RELEASE_MS_MAX + (wait?.timeoutMs ?? 0));
    return this.ensemble.allowingWork({ deadline }, release);
  }
}

/** A release that waits for its subscribers counts as a stream, so that it does not keep other writes out of the write window. */
function awaitingSubscribers<T>(call: Call, wait: WaitDto | undefined, release: () => Promise<T>): Promise<T> {
  return wait === undefined ? release() : call.whileConnected(release);
}
