import { invalidField } from '@corral/api/internal';
import type { HostClock } from '@corral/timing';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { createHash } from 'node:crypto';
import type { GroupListener } from '../endpoints/mesh-groups.js';
import type { MeshServices, ServicesListener } from '../endpoints/mesh-services.js';
import type { ConfigFeed } from '../platform.js';
import type { ProxyResources } from '../proxy/proxy-resources.js';
import type { ProxyReport } from '../proxy/proxy-subscriber.js';
import type { Proxy } from '../proxy/proxy.js';
import type { MeshReleases } from '../resources/mesh-releases.js';
import { type DiscoveryVariant, encodeAnswer, type EncodedResource } from '../resources/resource-encoder.js';
import { type ProxyAnswer, ProxySession } from '../sessions/proxy-session.js';
import { typeUrlOf } from '../sessions/resource-type.js';
import { type DiscoveryMessage, proxyRequest } from './proxy-request.js';

/** What a stream is made with. */
export interface ProxyStreamParts {
  readonly proxy: Proxy;
  readonly variant: DiscoveryVariant;
  readonly call: Pick<ServerDuplexStream<object, object>, 'write' | 'once'>;
  readonly feed: ConfigFeed;
  readonly clock: HostClock;
  readonly releases: MeshReleases;
  readonly services: MeshServices;
  readonly resources: ProxyResources;
  readonly report: (report: ProxyReport) => void;
  /** Counts a question against the rate of the caller. @throws ProblemError */
  readonly admit: () => unknown;
  /** The stream cannot go on. */
  readonly fail: (error: Error) => void;
}

/** How many resources of a kind one stream may follow by name. */
const FOLLOWED_MAX = 20_000;

/** gRPC connects to new clusters within milliseconds. A client that never does gets its new routes after this time. */
const WARMING_MS_MAX = 1000;

/** Sends one proxy what it follows, no faster than it reads. */
export class ProxyStream implements ServicesListener, GroupListener {
  readonly #in: ProxyStreamParts;
  readonly #session: ProxySession<EncodedResource>;
  /** A release that was rejected before it reached the proxy. */
  #rejected: ProxyReport | undefined;
  #hasValidRelease = false;
  #isPaused = false;
  #warmingTimer: unknown;

  constructor(parts: ProxyStreamParts) {
    this.#in = parts;
    this.#session = new ProxySession(parts.variant);
  }

  get endpointNames(): string[] {
    return this.#session.endpointNames;
  }

  /** Whether the proxy has acknowledged the endpoints as this platform has them now. */
  get hasEndpoints(): boolean {
    return !this.#isPaused && this.#session.hasEndpoints;
  }

  /** Takes a message of the proxy, and answers it; returns a promise when that has to wait for the registry. @throws ProblemError */
  receive(message: DiscoveryMessage): Promise<void> | undefined {
    const { admit, call, resources, services, variant } = this.#in;
    const request = proxyRequest(message);
    if (request === undefined || !this.#session.isAwaited(request)) admit();
    if (request === undefined) {
      if (message.responseNonce === '') call.write(encodeEmptyAnswer(variant, message.typeUrl));
      return undefined;
    }
    const answer = (): void => {
      this.#session.receive(request);
      if (this.#session.nameCount(request.type) > FOLLOWED_MAX) {
        throw invalidField('resource_names_subscribe', `must be at most ${FOLLOWED_MAX} on one stream`);
      }
      this.#send();
    };
    const clusters = resources.clustersFor(request);
    const waiting = clusters.length === 0 ? undefined : services.readyFor(clusters, resources.configNamespace);
    if (waiting === undefined) answer();
    return waiting?.then(answer);
  }

  readonly servicesChanged = (): void => {
    this.#session.touchAll();
    this.#send();
  };

  readonly endpointsChanged = (clusters: Iterable<string>): void => {
    const { resources } = this.#in;
    let mayChangeRoutes = resources.hasRoutesByInstances;
    for (const cluster of clusters) {
      const split = resources.release.splitClusterOf(cluster);
      mayChangeRoutes ||= split !== undefined;
      if (split !== undefined && resources.isUnserved(split)) this.#session.touchAfterRoutes(cluster);
      else this.#session.touch('endpoints', cluster);
    }
    if (mayChangeRoutes) this.#session.touch('routes');
    this.#send();
  };

  /** The session sends the new endpoint first, so the listener closes the old connections only when new ones reach the new active. */
  readonly activeChanged = (): void => {
    this.#session.touch('endpoints');
    this.#session.touch('listener');
    this.#send();
  };

  readonly fail = (error: Error): void => this.#in.fail(error);

  readonly secretsChanged = (): void => {
    this.#session.touch('secret');
    this.#send();
  };

  /** There is a release: of the documents, or a stage of it that the proxy belongs to. */
  readonly releaseChanged = (): void => {
    const { feed, proxy, releases, resources } = this.#in;
    if (feed.event === undefined) return;
    const read = releases.read(proxy.namespace, feed.event);
    this.#rejected = 'error' in read ? read : undefined;
    if ('release' in read) resources.release = read.release;
    else if (!this.#hasValidRelease) resources.release = read.fallback;
    this.#hasValidRelease ||= 'release' in read;
    this.#session.touchAll();
    this.#send();
  };

  /** The stream has ended. */
  close(): void {
    this.#in.clock.clearTimeout(this.#warmingTimer);
  }

  #send(): void {
    const { call, fail, report, resources, variant } = this.#in;
    try {
      while (!this.#isPaused) {
        const answer = this.#session.next(resources);
        if (answer === undefined) break;
        this.#isPaused = !call.write(encodeProxyAnswer(variant, answer));
        if (this.#isPaused) call.once('drain', this.#resume);
      }
      this.#limitWarming();
      const { verdict } = this.#session;
      // What is not sent yet, the proxy cannot have accepted.
      if (verdict === undefined || this.#isPaused) return;
      report(this.#rejected ?? { revision: resources.release.revision, error: verdict.error });
    } catch (error) {
      // It ends this stream alone: the change that called this has others to tell.
      fail(error as Error);
    }
  }

  #limitWarming(): void {
    if (!this.#session.isWarming) {
      this.#in.clock.clearTimeout(this.#warmingTimer);
      this.#warmingTimer = undefined;
      return;
    }
    this.#warmingTimer ??= this.#in.clock.setTimeout(() => {
      this.#warmingTimer = undefined;
      this.#session.endWarming();
      this.#send();
    }, WARMING_MS_MAX);
  }

  readonly #resume = (): void => {
    this.#isPaused = false;
    this.#send();
  };
}

const VERSION_LENGTH = 16;

/** An answer as bytes: the encoded resources one after the other, then what is this proxy's own. Protobuf merges such parts. */
function encodeProxyAnswer(variant: DiscoveryVariant, answer: ProxyAnswer<EncodedResource>): Buffer {
  const { nonce, removed, resources, type } = answer;
  const version = versionOf(resources);
  const own =
    variant === 'incremental'
      ? { systemVersionInfo: version, typeUrl: typeUrlOf(type), nonce, removedResources: removed }
      : { versionInfo: version, typeUrl: typeUrlOf(type), nonce };
  return Buffer.concat([...resources.map((resource) => resource.partOf(variant)), encodeAnswer(variant, own)]);
}

/** The answer to a question for a kind of resource that there is none of here. */
function encodeEmptyAnswer(variant: DiscoveryVariant, typeUrl: string): Buffer {
  return encodeAnswer(variant, { versionInfo: '0', systemVersionInfo: '0', typeUrl, nonce: '0' });
}

/** Tells answers apart by their contents. */
function versionOf(resources: readonly EncodedResource[]): string {
  const [first] = resources;
  if (first === undefined) return '0';
  if (resources.length === 1) return first.version;
  const hash = createHash('sha256');
  for (const { version } of resources) hash.update(version);
  return hash.digest('hex').slice(0, VERSION_LENGTH);
}
