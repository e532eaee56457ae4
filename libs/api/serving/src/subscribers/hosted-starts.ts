import { type ConfigSnapshot, InvalidInputError, type KeyRing, NotFoundError, type Scope } from '@corral/live-config';
import {
  ackName,
  CanaryOffer,
  type ConfigClient,
  type CurrentRelease,
  type CurrentReleases,
  decodeAck,
  describeScope,
  earlierReleases,
  type InstanceIdentity,
  isSame,
  type Level,
  loadState,
  type Objection,
  Peers,
  type PreflightRequest,
  type ProfiledScope,
  ReleaseChooser,
  type ReleaseNumbers,
  releasesFor,
  type ScopeReader,
  stateWith,
  SubscriberCallbacks,
} from '@corral/live-config/internal';
import type { HostClock } from '@corral/timing';
import { SharedWatches } from '../config/shared-watches.js';
import type { HostingParts } from './end-record.js';

export type HostedInstance = InstanceIdentity & ProfiledScope;

interface Reading {
  readonly masksSecrets: boolean;
  readonly signal: AbortSignal;
}

export interface HostedStartsInputs {
  readonly client: ConfigClient;
  readonly reader: ScopeReader;
  readonly clock: HostClock;
  readonly keys: KeyRing | undefined;
  /** Whether a record that this platform follows shows that a peer with the same profiles runs these releases. */
  readonly isRunByPeer: (instance: HostedInstance, releases: ReleaseNumbers) => boolean;
}

/**
 * Chooses the first configuration of a hosted subscriber. A subscriber that rejects its first release has nothing to fall back on, so it
 * first gets what the running instances serve.
 */
export class HostedStarts {
  readonly #in: HostedStartsInputs;
  /** Subscribers that start together share one read of the records, because the total cost would otherwise be quadratic. */
  readonly #asking = new Map<string, Promise<Objection | undefined>>();

  constructor(inputs: HostedStartsInputs) {
    this.#in = inputs;
  }

  /** Returns the configuration to start on instead of `wanted`, if running instances have rejected `wanted` and none runs it. */
  async fallback(
    instance: HostedInstance,
    wanted: ReleaseNumbers,
    { masksSecrets, signal }: Reading,
  ): Promise<ConfigSnapshot | undefined> {
    const { client, isRunByPeer, reader } = this.#in;
    if (isRunByPeer(instance, wanted)) return undefined;
    const { profiles } = instance;
    const { acks } = reader.paths(instance);
    const peers = new Peers(client, acks, instance, signal);
    const key = JSON.stringify([acks, profiles, wanted.release, wanted.defaultsRelease]);
    const asking = this.#asking.get(key) ?? peers.objection(wanted).finally(() => this.#asking.delete(key));
    this.#asking.set(key, asking);
    if ((await asking) === undefined) return undefined;
    const { chooser, current } = await this.#chooser(instance, { masksSecrets, signal }, peers);
    const { accepted, rejections } = await chooser.choose(current, releasesFor(current, instance), true);
    return rejections.length === 0 ? undefined : accepted?.snapshot;
  }

  /**
   * Resolves at once, unless a rollout is looking for a canary among the processes that start. It then calls `announce`, and resolves
   * when the rollout has selected the instance or has had time to. It never rejects, because a start must not depend on the offer.
   */
  awaitCanaryChoice(instance: HostedInstance, announce: () => void, signal: AbortSignal): Promise<void> {
    const { client, clock, reader } = this.#in;
    const { application, namespace } = instance;
    const watches = SharedWatches.of(client, reader.root);
    const current: Partial<Record<Level, CurrentRelease>> = {};
    return new Promise((resolve) => {
      const end = (): void => {
        signal.removeEventListener('abort', end);
        offer.close();
        for (const stop of stops) stop();
        resolve();
      };
      const offer = new CanaryOffer({ application, identity: instance, clock, announce, onOver: end });
      const follow = (level: Level, scope: Scope): (() => void) =>
        watches.followCurrent(scope, {
          onValue: (value) => {
            current[level] = value.current;
            if (current.defaults === undefined || current.own === undefined) return;
            offer.follow({ defaults: current.defaults, own: current.own });
            if (!offer.isOpen) end();
          },
          onError: end,
        });
      const stops = [follow('defaults', { namespace }), follow('own', { namespace, application })];
      signal.addEventListener('abort', end);
    });
  }

  /**
   * Returns the configuration that was in force `steps` releases ago, for a subscriber whose own validators reject everything newer.
   * @throws NotFoundError
   */
  async earlier(instance: HostedInstance, steps: number, reading: Reading): Promise<ConfigSnapshot> {
    const { reader } = this.#in;
    const { chooser, current } = await this.#chooser(instance, reading);
    let left = steps;
    for await (const releases of earlierReleases(
      reader,
      instance,
      current,
      releasesFor(current, instance),
      reading.signal,
    )) {
      if ((left -= 1) > 0) continue;
      return chooser.open(await loadState(reader, instance, current, releases, reading.signal), { source: 'ensemble' });
    }
    throw new NotFoundError(`configuration ${steps} releases before the current one`);
  }

  /** What the subscriber would get if the candidate of a preflight were released. */
  async preflight(instance: HostedInstance, request: PreflightRequest, reading: Reading): Promise<ConfigSnapshot> {
    const { chooser } = await this.#chooser(instance, reading);
    const inputs = { reader: this.#in.reader, scope: instance, identity: instance, signal: reading.signal };
    return chooser.open(await stateWith(request, inputs), { source: 'ensemble' });
  }

  /** Resolves when the subscriber has applied or rejected these releases, at any platform, or when its record is gone. */
  async answered(instance: HostedInstance, releases: ReleaseNumbers, signal: AbortSignal): Promise<void> {
    const { client, reader } = this.#in;
    const name = ackName(instance.profiles, instance.instanceId);
    for await (const znode of client.watchData(`${reader.paths(instance).acks}/${name}`, { signal })) {
      if (znode === undefined) return;
      const ack = decodeAck(name, znode.data);
      if (isSame(ack.failed ?? ack, releases)) return;
    }
  }

  async #chooser(
    { application, namespace, profiles }: HostedInstance,
    { masksSecrets, signal }: Reading,
    peers?: Peers,
  ): Promise<{ chooser: ReleaseChooser; current: CurrentReleases }> {
    const { clock, keys, reader } = this.#in;
    const scope = { namespace, application, profiles };
    const [defaults, own] = await Promise.all([reader.current({ namespace }, signal), reader.current(scope, signal)]);
    const listeners = new SubscriberCallbacks([], clock);
    return {
      chooser: new ReleaseChooser({ reader, scope, keys, listeners, peers, masksSecrets, signal }),
      current: { defaults: defaults.current, own: own.current },
    };
  }
}

const SCOPES_MAX = 10_000;

/**
 * Checks that the release which a subscriber names exists. Otherwise it could claim a future release, and would later be counted as running
 * it. The numbers of a scope only rise, so all subscribers that acknowledge one release share one read.
 */
export class KnownReleases {
  readonly #parts: HostingParts;
  /** Maps each scope to the number of its last release, as of the newest read. */
  readonly #lastReleases = new Map<string, Promise<number>>();

  constructor(parts: HostingParts) {
    this.#parts = parts;
  }

  /** @throws InvalidInputError */
  async check({ application, namespace }: Scope, said: ReleaseNumbers): Promise<void> {
    const scopes = [{ namespace, application }, { namespace }] as const;
    const exist = await Promise.all([this.#has(scopes[0], said.release), this.#has(scopes[1], said.defaultsRelease)]);
    if (!exist.includes(false)) return;
    // A follower that lags may not know the release yet.
    await this.#parts.client.sync(this.#parts.reader.root);
    const [release, defaultsRelease] = await Promise.all([this.#read(scopes[0]), this.#read(scopes[1])]);
    if (said.release <= release && said.defaultsRelease <= defaultsRelease) return;
    throw new InvalidInputError('revision', `must be one that was seen; the newest is ${release}.${defaultsRelease}`);
  }

  async #has(scope: Scope, release: number): Promise<boolean> {
    if (release === 0) return true;
    const key = describeScope(scope);
    const known = this.#lastReleases.get(key);
    if (known !== undefined && release <= (await known.catch(() => 0))) return true;
    // Another acknowledgement may have begun a new read meanwhile.
    const newer = this.#lastReleases.get(key);
    return release <= (await (newer === undefined || newer === known ? this.#read(scope) : newer));
  }

  #read(scope: Scope): Promise<number> {
    const reading = this.#parts.reader.current(scope).then(({ current }) => current.lastRelease);
    if (this.#lastReleases.size >= SCOPES_MAX) this.#lastReleases.clear();
    this.#lastReleases.set(describeScope(scope), reading);
    return reading;
  }
}
