import type { Client } from '@corral/client';
import { answerSurveys } from '@corral/client/internal';
import { nodeName } from '@corral/model';
import type { Layout } from '../layout.js';
import type { ServiceCache } from '../watch/service-cache.js';
import { announce, type PresentCaller } from './announcements.js';
import { type CallerAnswer, type CallerRow, encodeAnswer, isAwaited, joinAnswers, NO_ANSWER } from './answers.js';
import type { CallEdge, CallerIdentity, CallerKind } from './caller.js';
import { type InstanceSelector, usageOf } from './usage.js';

/** A caller announces itself only after this time, so that a pool that is opened for one request writes nothing. */
const ANNOUNCE_AFTER_MS = 1000;

/** The question of a survey, together with what this process knows about the service. */
export interface CallerQuestion {
  /** The ids of the draining instances. The list is empty if the survey only asks for the callers. */
  readonly ids: readonly string[];
  readonly revision: string | undefined;
  /** Whether this process's view is current, and shows none of these instances as UP. */
  readonly isDrained: boolean;
}

/** Something in this process that follows a service. */
export interface LocalCaller {
  readonly kind: CallerKind;
  /** The caller's identity. Default: the identity of the registry. */
  readonly identity?: CallerIdentity;
  /** The instances that the caller may use. Default: all instances. */
  readonly selector?: InstanceSelector | undefined;
  describe(
    question: CallerQuestion,
  ): Pick<CallerRow, 'callsInFlight' | 'confirms' | 'hasReleased' | 'revision' | 'setAside'>;
}

/** A platform, which answers for the callers that it serves. */
export interface CallerRelay {
  callersOf(service: string, question: CallerQuestion): CallerAnswer;
  edges(): CallEdge[];
}

/** A watch or a view never confirms a drain, because Corral cannot see what a program does with it. */
export const PLAIN_WATCH: LocalCaller = {
  kind: 'stream',
  describe: ({ revision }) => ({ revision, confirms: false, hasReleased: false }),
};

/** The callers in one registry. They do nothing until a survey asks. */
export class LocalCallers {
  readonly #followed = new Map<string, { readonly callers: Map<LocalCaller, number>; readonly withdraw: () => void }>();
  #relay: CallerRelay | undefined;
  #viewCount = 0;
  #stop: (() => void) | undefined;

  constructor(
    private readonly client: Client,
    private readonly layout: Layout,
    private readonly identity: CallerIdentity,
    private readonly cacheOf: (service: string) => ServiceCache | undefined,
  ) {}

  /** Makes this process answer as a platform, whose own views do not count as callers. Call this method before the first view is opened. */
  relayFor(relay: CallerRelay, platform: Pick<PresentCaller, 'address' | 'dnsTtlMs' | 'hostAddresses'> = {}): void {
    const { client, identity, layout } = this;
    this.close();
    this.#relay = relay;
    const stops = [
      respond(client, layout.stateRoot, 'relays', this.answer),
      announce(client, layout.relays, { ...identity, ...platform, kind: 'platform' }, 0),
    ];
    this.#stop = () => stops.forEach((stop) => stop());
  }

  /**
   * Adds a caller, and returns the function that removes it. Call this method before a view sets its watches, or a survey could mistake
   * this process for a foreign client.
   */
  add(service: string, caller: LocalCaller | undefined): () => void {
    if (this.#relay !== undefined) return () => undefined;
    this.#viewCount += 1;
    this.#stop ??= respond(this.client, this.layout.stateRoot, 'watchers', this.answer);
    const remove = caller && this.#follow(service, caller);
    return () => {
      remove?.();
      this.#viewCount -= 1;
      if (this.#viewCount === 0 && this.#relay === undefined) this.close();
    };
  }

  readonly answer: Answerer = async (subject, ids) => {
    if (subject === this.layout.root) return { ...NO_ANSWER, edges: this.#relay?.edges() ?? [] };
    const service = nodeName(subject);
    if (subject !== this.layout.service(service)) return NO_ANSWER;
    // All events that preceded the question have arrived. After one more turn of the event loop, the cache has begun to read the znodes
    // that they name.
    await new Promise<void>((resolve) => this.client.lifetime.timers.defer(resolve));
    const cache = this.cacheOf(service);
    const instances = await Promise.all(ids.map(async (id) => cache?.caughtUp(id)));
    const isDrained = cache?.isReady === true && !cache.isStale && instances.every((each) => each?.status !== 'UP');
    const question = { ids, isDrained, revision: cache?.isReady === true ? cache.revision : undefined };
    if (this.#relay !== undefined) return this.#relay.callersOf(service, question);
    const callers = [...(this.#followed.get(service)?.callers.keys() ?? [])];
    const rows = callers.map((each) => ({
      ...(each.identity ?? this.identity),
      kind: each.kind,
      ...each.describe(question),
    }));
    const usages = callers.flatMap(({ identity = this.identity, selector }) => usageOf(identity.name, selector));
    return { ...NO_ANSWER, rows, usages: ids.length === 0 ? usages : undefined };
  };

  close(): void {
    this.#stop?.();
    this.#stop = undefined;
    for (const { withdraw } of this.#followed.values()) withdraw();
    this.#followed.clear();
  }

  #follow(service: string, caller: LocalCaller): () => void {
    const { identity = this.identity, kind } = caller;
    const followed = this.#followed.get(service) ?? {
      callers: new Map<LocalCaller, number>(),
      withdraw: announce(this.client, this.layout.callersOf(service), { ...identity, kind }, ANNOUNCE_AFTER_MS),
    };
    const { callers, withdraw } = followed;
    this.#followed.set(service, followed);
    callers.set(caller, (callers.get(caller) ?? 0) + 1);
    return () => {
      if (callers.set(caller, callers.get(caller)! - 1).get(caller) === 0) callers.delete(caller);
      if (callers.size > 0) return;
      this.#followed.delete(service);
      withdraw();
    };
  }
}

type Answerer = (subject: string, ids: readonly string[]) => Promise<CallerAnswer>;

interface Responder {
  readonly answerers: Set<Answerer>;
  readonly end: AbortController;
}

/** A session has one answer, so the registries of a client answer together. */
const responders = new WeakMap<Client, Map<string, Responder>>();

/** Answers surveys until the returned function is called. */
function respond(client: Client, root: string, channel: 'relays' | 'watchers', answerer: Answerer): () => void {
  const ofClient = responders.get(client) ?? new Map<string, Responder>();
  const key = channel + root;
  const responder = ofClient.get(key) ?? { answerers: new Set<Answerer>(), end: new AbortController() };
  const { answerers, end } = responder;
  responders.set(client, ofClient.set(key, responder));
  if (answerers.add(answerer).size === 1) {
    const answer = async (subject: string, question: string): Promise<{ text: string; isFinal: boolean }> => {
      // An id has no slash.
      const ids = question === '' ? [] : question.split('/');
      const all = joinAnswers(await Promise.all([...answerers].map((each) => each(subject, ids))));
      // A platform may yet get evidence about the caller of another one.
      const isFinal = ids.length === 0 || (channel === 'watchers' && !all.rows.some(isAwaited));
      return { text: encodeAnswer(all), isFinal };
    };
    // Without the watch, this process counts as a caller that cannot confirm.
    answerSurveys(client, { root, channel, answer, signal: end.signal }).catch(() => undefined);
  }
  return () => {
    if (!answerers.delete(answerer) || answerers.size > 0) return;
    ofClient.delete(key);
    end.abort('no registry is left');
  };
}
