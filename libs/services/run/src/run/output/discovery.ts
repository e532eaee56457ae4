import { CallerProgress, isTransient, type WatchOptions } from '@corral/api';
import { applyUpdate } from '@corral/api/internal';
import type { GroupStatus } from '@corral/failover';
import { decodeRecord, encodeRecord, messageOf } from '@corral/primitives';
import { isServing } from '@corral/probes';
import { FileCopy, LocalCopy, ownHostName, Reach } from '@corral/recipes/internal';
import type { CallerIdentity, ServiceInstance } from '@corral/registry';
import { preferRegion, REJOIN_GRACE_MS } from '@corral/registry/internal';
import { keepTrying, pauseUnlessAborted } from '@corral/timing';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { RunOptions } from '../options.js';
import { withoutReloadDrain } from '../reload/reloading-instance.js';
import type { StalenessLog } from '../staleness-log.js';

/** How long a start waits for the servers before it uses the local copy. */
const LOCAL_COPY_AFTER_MS = 3000;
/** The number of watches is limited, because a release can choose the names that templates watch. */
const WATCHES_MAX = 1000;

/** What a template watches, such as `services/pricing` or `groups/orders-db`. */
export type Subject = `${'services' | 'groups'}/${string}`;

export type ListedInstance = Pick<
  ServiceInstance,
  'id' | 'address' | 'port' | 'ports' | 'sslPort' | 'zone' | 'version' | 'weight' | 'metadata' | 'status' | 'health'
> & { readonly tags?: readonly string[] | undefined };

type DiscoveryOptions = Pick<
  RunOptions,
  | 'api'
  | 'caller'
  | 'config'
  | 'isCorralLocal'
  | 'confirm'
  | 'reload'
  | 'host'
  | 'localCopy'
  | 'logger'
  | 'region'
  | 'timing'
>;
type Views = Partial<Record<Subject, unknown>>;

/** The program for which the templates are rendered. */
export interface TemplateReader {
  /** Called when the templates must be rendered again. `isTakeover` says that a failover group has a new active. */
  readonly onChange: (isTakeover: boolean) => void;
  /** Whether the program leaves service to load new files. */
  readonly drainsToLoad: () => boolean;
}

interface Watch {
  readonly end: AbortController;
  /** Aborts with the first answer, or a denial. */
  readonly answered: AbortController;
  readonly template: TemplateProgress | undefined;
  value?: unknown;
  error?: string;
}

/** Watches the services and groups that templates use, and keeps a local copy of them. */
export class Discovery {
  readonly #options: DiscoveryOptions;
  readonly #reach: Reach;
  readonly #staleness: StalenessLog;
  readonly #reader: TemplateReader;
  readonly #copy: LocalCopy<Views> | undefined;
  readonly #watches = new Map<Subject, Watch>();
  #saved: Promise<Views | undefined> | undefined;
  #isClosed = false;

  constructor(options: DiscoveryOptions, staleness: StalenessLog, reader: TemplateReader) {
    const { api, caller, config, host, isCorralLocal = true, localCopy, logger } = options;
    this.#reach = new Reach(host.clock, {
      name: () => caller?.host ?? ownHostName(),
      addresses: () => host.addresses?.() ?? [],
    });
    this.#reach.isCorralLocal = isCorralLocal;
    if (config !== undefined)
      this.#reach.useConfig({ ...config, statusOf: (scope, call) => api.config.status(scope, call) });
    this.#staleness = staleness;
    this.#options = options;
    this.#reader = reader;
    if (localCopy === undefined) return;
    this.#copy = new LocalCopy<Views>({
      store: new FileCopy(join(localCopy, 'instances.json')),
      subject: 'the instances',
      encode: (value) => encodeRecord({ value }),
      decode: (bytes) => {
        const value = decodeRecord(bytes.toString('utf8'))?.['value'];
        if (typeof value === 'object' && value !== null) return value;
        throw new Error('it is damaged, or from a later version of Corral');
      },
      timers: host.clock,
      logger,
    });
  }

  /** Returns what a template sees of the subject, or `undefined` before `load`. */
  get(subject: Subject): unknown {
    return this.#watches.get(subject)?.value;
  }

  /** Starts to watch, and resolves when the subject is known. @throws Error if it is denied, or unknown after the wait time */
  async load(subject: Subject, signal: AbortSignal): Promise<void> {
    const { logger, timing } = this.#options;
    const watch = this.#watches.get(subject) ?? this.#start(subject);
    const wait = (ms: number): Promise<void> =>
      pauseUnlessAborted(this.#options.host.clock, ms, watch.answered.signal, signal);
    // The local copy is read first, before any answer is saved over it.
    const saved = await (this.#saved ??= this.#copy?.read());
    await wait(saved?.[subject] === undefined ? timing.waitMs : LOCAL_COPY_AFTER_MS);
    signal.throwIfAborted();
    if (!watch.answered.signal.aborted && saved?.[subject] !== undefined) {
      logger('warn', 'using the local copy of the instances', { of: subject });
      watch.value = saved[subject];
    }
    if (watch.value !== undefined) return;
    this.#stop(subject);
    throw new Error(`failed to read ${subject}: ${watch.error ?? 'the servers did not answer'}`);
  }

  /** Call this method before the templates are rendered, and call the returned function when the program has the result. */
  rendering(): (isProven: boolean) => void {
    const marks = [...this.#watches.values()].map(({ template }) => template?.rendering());
    return (isProven) => {
      for (const loaded of marks) loaded?.(isProven);
      this.loadedFirst(isProven);
    };
  }

  /** Records that the program has loaded a release, whose templates may have begun watches. */
  loadedFirst(isProven: boolean): void {
    for (const { template } of this.#watches.values()) template?.loadedFirst(isProven);
  }

  keepOnly(used: ReadonlySet<Subject>): void {
    for (const subject of this.#watches.keys()) if (!used.has(subject)) this.#stop(subject);
  }

  /** Resolves when the local copy is on disk. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.keepOnly(new Set());
    await this.#copy?.flush();
  }

  #start(subject: Subject): Watch {
    if (this.#isClosed) throw new Error('shutting down');
    if (this.#watches.size >= WATCHES_MAX) throw new Error(`templates use over ${WATCHES_MAX} services and groups`);
    const { caller, confirm, reload } = this.#options;
    const template = caller && new TemplateProgress(caller, confirm !== undefined || reload.kind === 'restart');
    const watch: Watch = { template, end: new AbortController(), answered: new AbortController() };
    this.#watches.set(subject, watch);
    void this.#follow(subject, watch);
    return watch;
  }

  #stop(subject: Subject): void {
    const watch = this.#watches.get(subject);
    watch?.end.abort();
    watch?.answered.abort();
    this.#watches.delete(subject);
  }

  async #follow(subject: Subject, watch: Watch): Promise<void> {
    const { signal } = watch.end;
    const name = subject.slice(subject.indexOf('/') + 1);
    const options = { onStale: this.#staleness.listener(signal), signal, isOnLink: true };
    const onFailure = (error: unknown): void => {
      const isNews = watch.error === undefined && watch.value !== undefined;
      if (isNews) this.#options.logger('warn', 'failed to watch; keeping the last state', { of: subject, error });
      watch.error = messageOf(error);
      if (!isTransient(error)) watch.answered.abort();
    };
    // An outage does not end a watch on the link, so this repeats only one that was refused or has never been answered.
    await keepTrying({ timers: this.#options.host.clock, signal, isEndless: true, onFailure }, () =>
      subject.startsWith('groups/')
        ? this.#followGroup(name, watch, options)
        : this.#followService(name, watch, options),
    );
  }

  async #followGroup(group: string, watch: Watch, options: WatchOptions): Promise<void> {
    for await (const { active, stale } of this.#options.api.failover.watch({ group }, options)) {
      if (!stale || watch.value === undefined) this.#set(watch, groupView(active), active !== undefined);
    }
  }

  async #followService(service: string, watch: Watch, options: WatchOptions): Promise<void> {
    const { api, host } = this.#options;
    const timers = host.clock.background;
    const known = new Map<string, ServiceInstance>();
    let graceEndsAtMs = -Infinity;
    let timer: unknown;
    const onStale = (isStale: boolean): void => {
      if (isStale) graceEndsAtMs = Infinity;
      else if (graceEndsAtMs === Infinity) graceEndsAtMs = timers.nowMs() + REJOIN_GRACE_MS;
      options.onStale?.(isStale);
    };
    const progress = watch.template?.progress;
    try {
      for await (const update of api.registry.watch({ service }, { ...options, onStale, progress })) {
        applyUpdate(known, update);
        if (update.stale && watch.value !== undefined) continue;
        timers.clearTimeout(timer);
        const listed = [...known.values()];
        const show = (): Promise<void> => this.#showInstances(watch, listed, update.revision);
        // Corral may return from a backup, and answer before the instances have registered again. The last list is the better one then.
        const graceMs = Math.min(REJOIN_GRACE_MS, graceEndsAtMs - timers.nowMs());
        const isAwaited = graceMs > 0 && listed.every(({ health, status }) => status === 'UP' && health === 'failing');
        if (isAwaited && watch.value !== undefined) timer = timers.setTimeout(() => void show(), Math.ceil(graceMs));
        else await show();
      }
    } finally {
      timers.clearTimeout(timer);
    }
  }

  async #showInstances(watch: Watch, listed: readonly ServiceInstance[], revision: string): Promise<void> {
    const { region } = this.#options;
    const instances = this.#reader.drainsToLoad() ? listed.map(withoutReloadDrain) : listed;
    const unused = instances.filter(({ status }) => status !== 'UP').map(({ id }) => id);
    const ignored = listed.filter((each, at) => each !== instances[at]).map(({ id }) => id);
    if (this.#reach.select(instances) !== instances) await this.#reach.settled();
    const isChanged = this.#set(watch, serviceView(this.#reach.select(instances), region));
    watch.template?.received(revision, { unused, ignored }, isChanged);
  }

  /** Returns whether the templates must be rendered again. */
  #set(watch: Watch, value: unknown, isTakeover = false): boolean {
    const before = watch.value;
    watch.value = value;
    delete watch.error;
    watch.answered.abort();
    if (isDeepStrictEqual(value, before)) return false;
    if (this.#copy !== undefined && !this.#isClosed) {
      const views = Object.fromEntries([...this.#watches].map(([subject, each]) => [subject, each.value]));
      this.#copy.save(() => views);
    }
    if (before !== undefined) this.#reader.onChange(isTakeover);
    return before !== undefined;
  }
}

/**
 * Returns the healthy instances in a stable order, so that a file changes only when they do. If the region has healthy instances, only
 * those are listed.
 */
export const serviceView = (instances: readonly ListedInstance[], region?: string): object[] =>
  preferRegion(instances.filter(isServing), region)
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .map(({ address, id, metadata, port, ports = {}, sslPort, tags = [], version, weight, zone }) => {
      const host = address.includes(':') ? `[${address}]` : address;
      const endpoint = (port ?? sslPort) === undefined ? host : `${host}:${port ?? sslPort}`;
      return { id, address, port, sslPort, ports, endpoint, zone, version, weight, tags, metadata };
    });

const groupView = (active: GroupStatus['active']): object => ({
  active: active === undefined ? null : { id: active.id, address: active.address, token: active.token },
});

/** Which state of one service the program has loaded. A `version` is one content of the list that templates see. */
class TemplateProgress {
  readonly progress: CallerProgress;
  readonly #canConfirm: boolean;
  #version = 0;
  #revision: string | undefined;
  /** The instances that are not UP, each with the version since which it is so. */
  #unusedSince = new Map<string, number>();
  /** The instances whose drain the program does not follow, so that they need not wait for it. */
  #ignoredIds: readonly string[] = [];
  #loaded: { readonly version: number; readonly revision: string | undefined; readonly isProven: boolean } | undefined;

  constructor(identity: CallerIdentity, canConfirm: boolean) {
    this.progress = new CallerProgress('template', identity);
    this.#canConfirm = canConfirm;
    this.#publish();
  }

  received(revision: string, ids: Record<'ignored' | 'unused', readonly string[]>, isListChanged: boolean): void {
    if (isListChanged) this.#version += 1;
    this.#revision = revision;
    this.#ignoredIds = ids.ignored;
    this.#unusedSince = new Map(ids.unused.map((id) => [id, this.#unusedSince.get(id) ?? this.#version]));
    this.#publish();
  }

  /** Call it before the templates are rendered, and the returned function when the program has the result. */
  rendering(): (isProven: boolean) => void {
    const [version, revision] = [this.#version, this.#revision];
    return (isProven) => {
      this.#loaded = { version, revision, isProven };
      this.#publish();
    };
  }

  /** The rendering that began this watch has been loaded. */
  loadedFirst(isProven: boolean): void {
    this.#loaded ??= { version: 0, revision: undefined, isProven };
    this.#publish();
  }

  #publish(): void {
    if (this.#loaded?.version === this.#version) this.#loaded = { ...this.#loaded, revision: this.#revision };
    const { isProven = true, revision, version = -1 } = this.#loaded ?? {};
    const confirms = this.#canConfirm && isProven;
    const released = [...this.#unusedSince].filter(([, since]) => confirms && since <= version).map(([id]) => id);
    this.progress.set({ revision, released: [...released, ...this.#ignoredIds], confirms });
  }
}
