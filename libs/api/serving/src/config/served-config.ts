import { type ConnectionState, isConnected } from '@corral/client';
import { isCurrent } from '@corral/client/internal';
import type { ConfigSnapshot, KeyRing, RejectionReason, Scope } from '@corral/live-config';
import {
  candidateOrStable,
  type Candidates,
  CatchUp,
  checkProfiledScope,
  chooseStale,
  type ConfigClient,
  type CurrentReleases,
  type CurrentZnode,
  DamageTracker,
  DEBOUNCE_MS,
  hasCode,
  isConnectionLost,
  type Level,
  numbersOf,
  type ProfiledScope,
  rejectionFor,
  ReleaseChooser,
  type ReleaseChooserInputs,
  type Releases,
  ReloadSchedule,
  sameReleases,
  ScopeReader,
} from '@corral/live-config/internal';
import { ErrorCode } from '@corral/model';
import { backoffMs, type Logger, messageOf } from '@corral/primitives';
import { SharedWatches } from './shared-watches.js';

const RETRY = { minMs: 500, maxMs: 30_000 };
/** A release may arrive before its key does, so the key file is looked at this often while a release cannot be opened. */
const KEY_CHECK_MS = 2000;
const LEVELS = ['defaults', 'own'] as const;
const NO_VALIDATORS = { hasValidators: false, refusal: () => Promise.resolve(undefined) };

/** Everything that determines what a reader sees. */
interface ConfigSelection extends Scope {
  readonly profiles: readonly string[];
  readonly masksSecrets: boolean;
  /** These candidates are shown for as long as they are being rolled out, and the stable releases otherwise. */
  readonly candidates: Candidates;
}

export interface ConfigListener {
  /** Called whenever a current release has been read, before its content is loaded. */
  onCurrent(current: CurrentReleases): void;
  onSnapshot(snapshot: ConfigSnapshot): void;
  /** Called when there is no first snapshot, because no release can be opened. `failure` has the reason. */
  onUnservable(): void;
  onClosed(): void;
}

interface TableParts {
  readonly client: ConfigClient;
  readonly reader: ScopeReader;
  readonly watches: SharedWatches;
  readonly keys: KeyRing | undefined;
  readonly logger: Logger;
  onClosed(row: ServedConfig): void;
}

/**
 * One row of a `ConfigTable`. It chooses releases by the rules of a subscription, and keeps the last good one. A platform neither applies
 * nor acknowledges a release, so the row has no state for that, and it passes each snapshot on without keeping it.
 */
export class ServedConfig {
  /** Why the newest release is not shown. */
  failure: RejectionReason | undefined;
  readonly #parts: TableParts;
  readonly #selection: ConfigSelection;
  readonly #scope: ProfiledScope;
  readonly #listener: ConfigListener;
  readonly #schedule: ReloadSchedule;
  readonly #catchUp: CatchUp;
  readonly #damage: DamageTracker;
  readonly #stops: (() => void)[];
  readonly #current: { -readonly [Each in Level]?: CurrentReleases[Each] } = {};
  readonly #isDenied = { defaults: false, own: false };
  /** The releases that were last opened or found unusable. Only others, or new keys, are a reason to load again. */
  #judged: Releases | undefined;
  #judgedKeyStamp: string | undefined;
  /** The releases of the last snapshot from the ensemble. */
  #shown: Releases | undefined;
  #failuresInARow = 0;
  /** This controller exists once a member without a quorum has been asked for the first snapshot. */
  #staleStart: AbortController | undefined;
  #isClosed = false;

  constructor(parts: TableParts, selection: ConfigSelection, listener: ConfigListener) {
    const { client, logger, watches } = (this.#parts = parts);
    const { application, namespace, profiles } = (this.#selection = selection);
    const { clock } = client.lifetime.host;
    this.#scope = checkProfiledScope({ namespace, application }, profiles);
    this.#listener = listener;
    this.#schedule = new ReloadSchedule(() => this.#reload(), DEBOUNCE_MS, clock);
    this.#catchUp = new CatchUp(clock, () => this.caughtUp());
    this.#damage = new DamageTracker(logger);
    this.#stops = LEVELS.map((level) =>
      watches.followCurrent(this.#scopeOf(level), {
        onValue: (read) => this.#currentRead(level, read),
        onError: (error) => this.#readFailed(level, error),
      }),
    );
    void this.#startStaleIfCutOff();
  }

  get isStale(): boolean {
    const isUnread = this.#shown === undefined || this.#isDenied.defaults || this.#isDenied.own || this.#damage.isLost;
    return isUnread || !isCurrent(this.#parts.client.state) || this.#catchUp.isBehind;
  }

  /** Says which znode is damaged and how. The last good snapshot stays in force meanwhile. */
  get damage(): string | undefined {
    return this.#damage.message;
  }

  /** Resolves when the releases that the platform's member has now are shown, or have failed. */
  async caughtUp(): Promise<void> {
    const { watches } = this.#parts;
    await Promise.all(
      LEVELS.map(async (level) => this.#currentRead(level, await watches.readCurrent(this.#scopeOf(level)))),
    );
    await this.#schedule.settled();
  }

  connectionChanged(state: ConnectionState): void {
    if (state === 'closed') return this.close();
    this.#catchUp.stateChanged(state);
    void this.#startStaleIfCutOff();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const stop of this.#stops) stop();
    this.#schedule.close();
    this.#staleStart?.abort();
    this.#parts.onClosed(this);
    this.#listener.onClosed();
  }

  #scopeOf(level: Level): Scope {
    return level === 'own' ? this.#scope : { namespace: this.#scope.namespace };
  }

  #currentRead(level: Level, read: CurrentZnode): void {
    if (this.#isClosed) return;
    this.#isDenied[level] = false;
    const path = this.#parts.reader.paths(this.#scopeOf(level)).current;
    const current = this.#damage.check(level, path, read, this.#current[level]);
    if (current === undefined) return;
    this.#current[level] = current;
    const { defaults, own } = this.#current;
    if (defaults === undefined || own === undefined) return;
    this.#listener.onCurrent({ defaults, own });
    if (!sameReleases(this.#judged, this.#wantedIn({ defaults, own })) || this.#schedule.isReloading)
      this.#schedule.want();
  }

  #readFailed(level: Level, error: unknown): void {
    if (isConnectionLost(error) || this.#isDenied[level]) return;
    if (!hasCode(error, ErrorCode.noAuth) || this.#current[level] === undefined) return this.#fail(rejectionFor(error));
    this.#isDenied[level] = true;
    const message = 'failed to follow configuration, because an ACL denies reading it; kept last release';
    this.#parts.logger('warn', message, { path: this.#parts.reader.paths(this.#scopeOf(level)).current });
  }

  #wantedIn({ defaults, own }: CurrentReleases): Releases {
    const { candidates } = this.#selection;
    return { defaults: candidateOrStable(defaults, candidates.defaults), own: candidateOrStable(own, candidates.own) };
  }

  async #reload(): Promise<void> {
    const current = { ...this.#current } as CurrentReleases;
    const wanted = this.#wantedIn(current);
    const keyStamp = this.#parts.keys?.fileStamp;
    try {
      if (sameReleases(this.#shown, wanted)) this.failure = undefined;
      else if (!sameReleases(this.#judged, wanted) || keyStamp !== this.#judgedKeyStamp)
        await this.#load(current, wanted);
      this.#judged = wanted;
      this.#judgedKeyStamp = keyStamp;
      this.#failuresInARow = 0;
      if (this.failure !== undefined && keyStamp !== undefined) this.#schedule.retryAfter(KEY_CHECK_MS);
    } catch (error) {
      this.#fail(rejectionFor(error), wanted);
      this.#schedule.retryAfter(backoffMs(this.#failuresInARow++, RETRY));
    }
  }

  async #load(current: CurrentReleases, wanted: Releases): Promise<void> {
    const isStart = this.#shown === undefined;
    const chooser = new ReleaseChooser(this.#choosing(new AbortController().signal));
    const { accepted, rejections } = await chooser.choose(current, wanted, isStart);
    if (this.#isClosed) return;
    if (rejections[0] === undefined) this.failure = undefined;
    else this.#fail(rejections[0], wanted);
    if (accepted === undefined) return void (isStart && this.#failStart());
    this.#shown = accepted.releases;
    this.#staleStart?.abort();
    this.#listener.onSnapshot(accepted.snapshot);
  }

  /** A member that lags may lack a newer release that can be opened, so the start fails only after a sync. */
  async #failStart(): Promise<void> {
    await this.#parts.reader
      .sync(this.#scope)
      .then(() => this.caughtUp())
      .catch(() => undefined);
    if (this.#shown === undefined) this.#listener.onUnservable();
  }

  async #startStaleIfCutOff(): Promise<void> {
    const { client, logger, reader } = this.#parts;
    if (isConnected(client.state) || (this.#shown ?? this.#staleStart) !== undefined) return;
    const { signal } = (this.#staleStart = new AbortController());
    try {
      const start = { ...this.#choosing(signal), root: reader.root, identity: undefined, consultsPeers: false };
      const snapshot = await chooseStale(client, start);
      if (snapshot !== undefined && !signal.aborted) this.#listener.onSnapshot(snapshot);
    } catch (error) {
      logger('warn', 'failed to start from a read-only member', { error: messageOf(error) });
    }
  }

  #choosing(signal: AbortSignal): ReleaseChooserInputs {
    const { keys, reader } = this.#parts;
    const { masksSecrets } = this.#selection;
    return { reader, scope: this.#scope, keys, listeners: NO_VALIDATORS, peers: undefined, masksSecrets, signal };
  }

  #fail(rejection: RejectionReason, releases?: Releases): void {
    const { error } = rejection;
    if (this.#isClosed || error === this.failure?.error) return;
    this.failure = rejection;
    const fields = { ...(releases && numbersOf(releases)), error, running: this.#shown?.own?.release };
    this.#parts.logger('warn', 'rejected configuration release', fields);
  }
}

export interface ConfigTableOptions {
  readonly root: string;
  readonly keys: KeyRing | undefined;
  readonly logger: Logger;
}

/**
 * The configurations that a platform serves. It has thousands, so whatever they can share is kept here once: the reader, the watch and the
 * listener of the connection.
 */
export class ConfigTable {
  readonly #parts: TableParts;
  readonly #rows = new Set<ServedConfig>();

  constructor(client: ConfigClient, { keys, logger, root }: ConfigTableOptions) {
    const reader = new ScopeReader(client, root);
    const watches = SharedWatches.of(client, reader.root);
    this.#parts = { client, keys, logger, reader, watches, onClosed: (row) => void this.#rows.delete(row) };
    client.onState((state: ConnectionState) => {
      for (const row of this.#rows) row.connectionChanged(state);
    });
  }

  /** Follows a configuration until the row is closed. @throws InvalidInputError */
  open(selection: ConfigSelection, listener: ConfigListener): ServedConfig {
    const row = new ServedConfig(this.#parts, selection, listener);
    this.#rows.add(row);
    return row;
  }
}
