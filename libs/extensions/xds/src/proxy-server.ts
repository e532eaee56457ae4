import { ProblemError } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import { TRAFFIC_APPLICATION } from '@corral/live-config/internal';
import { DENY_ALL } from '@corral/mesh';
import {
  authorize,
  type Caller,
  ownerOf,
  RateLimiter,
  type Requester,
  type SessionlessSubscribers,
} from '@corral/serving';
import { unlessAborted } from '@corral/timing';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { MeshGroups } from './endpoints/mesh-groups.js';
import type { MeshServices } from './endpoints/mesh-services.js';
import { VisibleServices } from './endpoints/visible-services.js';
import type { ConfigFeed, XdsPlatform } from './platform.js';
import { type ProxyCaller, proxyCaller } from './proxy/proxy-caller.js';
import { ProxyResources } from './proxy/proxy-resources.js';
import { NO_SECRETS, type SecretSources } from './proxy/proxy-secrets.js';
import { factsOf, ProxySubscriber } from './proxy/proxy-subscriber.js';
import type { Proxy } from './proxy/proxy.js';
import { MeshRelease } from './resources/mesh-release.js';
import type { MeshReleases } from './resources/mesh-releases.js';
import type { DiscoveryVariant } from './resources/resource-encoder.js';
import type { ProxyMessages } from './stream/proxy-messages.js';
import type { DiscoveryMessage } from './stream/proxy-request.js';
import { ProxyStream } from './stream/proxy-stream.js';

/** The stream of a proxy that has sent its first message. */
export interface ProxyConnection {
  readonly call: ServerDuplexStream<DiscoveryMessage, object>;
  readonly variant: DiscoveryVariant;
  readonly messages: ProxyMessages;
  readonly first: DiscoveryMessage;
  readonly stream: AbortController;
  /** Counts a message against the caller's rate. @throws ProblemError */
  readonly admit: () => void;
}

interface Follower {
  readonly proxy: Proxy;
  readonly requester: Requester;
  readonly subscriber: ProxySubscriber;
  readonly feed: ConfigFeed;
}

export interface ProxyServerDependencies extends XdsPlatform {
  readonly hosted: SessionlessSubscribers;
  readonly services: MeshServices;
  readonly groups: MeshGroups;
  readonly releases: MeshReleases;
  readonly secrets: SecretSources;
  readonly callers: { addProxy(proxy: ProxyCaller): () => void };
  readonly delays: { delayed(proxy: Proxy, message: DiscoveryMessage): void };
}

/** Tells proxies where requests go. */
export class ProxyServer {
  constructor(private readonly dependencies: ProxyServerDependencies) {}

  /** Serves a proxy until its stream ends. */
  async follow(requester: Requester, proxy: Proxy, connection: ProxyConnection): Promise<void> {
    const { caller } = requester;
    const { awaited, ensemble, feeds, hosted, releases } = this.dependencies;
    this.#check(caller, proxy);
    if (awaited.names.size > 0) await this.#awaitInstances(connection.stream.signal);
    await releases.ready();
    const { id: instanceId, labels, namespace } = proxy;
    const scope = { namespace, application: TRAFFIC_APPLICATION };
    const subscription = { scope, instanceId, labels, host: proxy.process?.host, owner: ownerOf(caller) };
    const subscriber = new ProxySubscriber(subscription, hosted, this.dependencies);
    subscriber.describe(factsOf(proxy, NO_SECRETS));
    subscriber.register().catch((error: Error) => connection.stream.abort(error));
    const endIfAwaited = (): void => {
      if (awaited.names.size > 0)
        connection.stream.abort(new ProblemError('ensemble-away', 'the ensemble was restored; connect again'));
    };
    const stopListening = awaited.onChange(endIfAwaited);
    endIfAwaited();
    try {
      await feeds.during({ ...scope, instanceId, labels, profiles: [] }, ensemble.deadline(), (feed) =>
        this.#serveProxy(connection, { proxy, requester, subscriber, feed }),
      );
    } finally {
      stopListening();
      subscriber.close();
    }
  }

  /** Just after a restore, a proxy knows better than the registry which instances run, and it keeps those for as long as it gets no answer. */
  async #awaitInstances(signal: AbortSignal): Promise<void> {
    let stopListening = (): void => undefined;
    const over = new Promise<void>((resolve) => (stopListening = this.dependencies.awaited.onChange(resolve)));
    await unlessAborted(over, signal).finally(stopListening);
  }

  /** @throws ProblemError */
  #check(caller: Caller, { hasIdentity, upstreams }: Proxy): void {
    if (hasIdentity && this.dependencies.secrets.trustDomain === undefined) {
      throw invalidField('node.metadata.identity', 'requires a platform with platform.identity.enabled');
    }
    for (const { kind, name } of upstreams) {
      // The sidecars of a failover group are the instances of the service with its name.
      if (kind === 'service' || hasIdentity) authorize(caller, 'reader', { kind: 'service', service: name });
      if (kind === 'failover') authorize(caller, 'reader', { kind: 'failover-group', group: name });
    }
  }

  async #serveProxy(connection: ProxyConnection, { feed, proxy, requester, subscriber }: Follower): Promise<void> {
    const { admit, call, first, messages, stream, variant } = connection;
    const { callers, delays, ensemble, groups, releases, secrets, services } = this.dependencies;
    const resources = new ProxyResources(
      proxy,
      new MeshRelease('0.0', { meshSecurity: DENY_ALL }),
      services,
      new VisibleServices(services, requester.caller),
      secrets.trustDomain,
    );
    const fail = (error: Error): void => stream.abort(error);
    const proxyStream = new ProxyStream({
      proxy,
      variant,
      call,
      feed,
      releases,
      services,
      resources,
      fail,
      report: (report) => subscriber.report(report),
      admit,
      clock: ensemble.clock,
    });
    const removeCaller = callers.addProxy(proxyCaller(proxy, proxyStream, resources));
    const stopServices = services.listen(proxyStream);
    const stopReleases = feed.onChange({ changed: proxyStream.releaseChanged, ended: fail });
    try {
      await ensemble.within(services.ready());
      for (const { kind, name } of proxy.upstreams) {
        if (kind === 'failover') resources.groups.set(name, groups.join(name, proxyStream));
      }
      for (const { ready } of resources.groups.values()) await ensemble.within(ready);
      const secretsChanged = (): void => {
        proxyStream.secretsChanged();
        subscriber.describe(factsOf(proxy, resources.secrets));
      };
      if (proxy.hasIdentity) resources.secrets = await secrets.open(requester, proxy, secretsChanged);
      subscriber.describe(factsOf(proxy, resources.secrets));
      proxyStream.releaseChanged();
      const pace = new AnswerPace();
      const answer = (message: DiscoveryMessage): Promise<void> | undefined => {
        const waiting = proxyStream.receive(message);
        return waiting && ensemble.within(waiting);
      };
      const receive = (message: DiscoveryMessage): Promise<void> | undefined => {
        const waitMs = pace.take(message, ensemble.clock.nowMs());
        if (waitMs === 0) return answer(message);
        delays.delayed(proxy, message);
        return ensemble.clock.sleep(waitMs, stream.signal).then(() => receive(message));
      };
      await receive(first);
      await unlessAborted(messages.handle(receive), stream.signal);
    } finally {
      stopReleases();
      stopServices();
      removeCaller();
      for (const name of resources.groups.keys()) groups.leave(name, proxyStream);
      resources.secrets.close();
      proxyStream.close();
    }
  }
}

/** A busy mesh changes less often; a proxy that is slowed down gets several changes in one answer. */
const MESSAGES = { perSecondMax: 100, atOnceMax: 500 };
/** Each rejection is shown to operators, which costs the ensemble a write. */
const REJECTIONS = { perSecondMax: 1, atOnceMax: 10 };

const STREAM = 'stream';

/**
 * How fast the messages of one proxy are taken. One that asks or rejects in a loop is read more slowly; its stream stays open, and no other proxy
 * waits for it. Time comes from outside.
 */
export class AnswerPace {
  readonly #messages = new RateLimiter(MESSAGES.perSecondMax, MESSAGES.atOnceMax);
  readonly #rejections = new RateLimiter(REJECTIONS.perSecondMax, REJECTIONS.atOnceMax);

  /** Returns 0 when the message may be handled, or how many milliseconds to wait before the next try. */
  take({ errorDetail }: Pick<DiscoveryMessage, 'errorDetail'>, nowMs: number): number {
    return (errorDetail ? this.#rejections : this.#messages).take(STREAM, nowMs);
  }
}
