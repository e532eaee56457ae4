/**
 * A subscriber that comes from another platform usually has the current release, and its record says so. It then needs neither a claim nor
 * the content of a release, which are most of what its return would cost. It *rests* here instead: the platform follows only its record and
 * the numbers of its application's releases, and hosts it in full once any of those changes.
 *
 * The invariant is that a resting subscriber would be sent nothing and asked nothing if it were hosted. Its heartbeats renew its lease as
 * those of any subscriber do that is connected elsewhere.
 */
import { isConnected } from '@corral/client';
import type { Scope } from '@corral/live-config';
import { type Ack, type CurrentZnode, describeScope } from '@corral/live-config/internal';
import { type Follower, SharedWatches } from '../config/shared-watches.js';
import { hasQuestions } from './application-watch.js';
import type { HostingParts } from './end-record.js';
import type { SessionlessSubscriber } from './hosted-record.js';

const LOADING = Symbol('loading');
/** This stands for a rollout, a preflight, a damaged znode or a failed read. No subscriber rests during those. */
const BUSY = Symbol('busy');

type Known<T> = T | typeof BUSY | typeof LOADING;

/** The place of one subscriber that may rest. */
export interface Seat {
  /** Whether the releases may have changed unnoticed. */
  readonly isStale: boolean;
  /** Whether the subscriber may rest with this revision. The result is `undefined` until that is known. */
  mayRestAt(revision: string): boolean | undefined;
  leave(): void;
}

/** What all seats of one application share. */
class RestingApplication {
  readonly listeners = new Set<() => void>();
  readonly #watches: SharedWatches;
  readonly #paths: readonly string[];
  readonly #stops: readonly (() => void)[];
  #own: Known<number> = LOADING;
  #defaults: Known<number> = LOADING;
  #preflight: Known<'none'> = LOADING;
  #hasLostEnsemble = false;

  constructor({ client, reader }: HostingParts, scope: Scope) {
    const defaults = { namespace: scope.namespace };
    const watches = (this.#watches = SharedWatches.of(client, reader.root));
    this.#paths = [reader.paths(scope).current, reader.paths(defaults).current];
    this.#stops = [
      watches.followCurrent(
        scope,
        this.#follower(stableReleaseIn, (own) => (this.#own = own)),
      ),
      watches.followCurrent(
        defaults,
        this.#follower(stableReleaseIn, (release) => (this.#defaults = release)),
      ),
      watches.followPreflight(
        scope,
        this.#follower(preflightIn, (preflight) => (this.#preflight = preflight)),
      ),
      client.onState((state) => (this.#hasLostEnsemble ||= !isConnected(state))),
    ];
  }

  /** The revision that every subscriber of the application is given. */
  get revision(): Known<string> {
    const parts = [this.#own, this.#defaults, this.#preflight];
    if (parts.includes(BUSY)) return BUSY;
    return parts.includes(LOADING) ? LOADING : `${this.#own as number}.${this.#defaults as number}`;
  }

  get isStale(): boolean {
    return (this.#hasLostEnsemble &&= !this.#paths.every((path) => this.#watches.isCurrent(path)));
  }

  close(): void {
    for (const stop of this.#stops) stop();
  }

  #follower<Value, T>(read: (value: Value) => Known<T>, store: (known: Known<T>) => void): Follower<Value> {
    const take = (known: Known<T>): void => {
      store(known);
      for (const listener of this.listeners) listener();
    };
    return { onValue: (value) => take(read(value)), onError: () => take(BUSY) };
  }
}

const preflightIn = (request: object | undefined): Known<'none'> => (request === undefined ? 'none' : BUSY);

const stableReleaseIn = ({ current, damage }: CurrentZnode): Known<number> =>
  damage !== undefined || hasQuestions(current) ? BUSY : (current.stable?.release ?? 0);

/** Whether a record is that of this run of the subscriber, under its token, and shows that it runs this revision. */
function showsRevision(record: Ack, { incarnation, owner }: SessionlessSubscriber, revision: string): boolean {
  const isOwn = incarnation !== undefined && record.incarnation === incarnation && record.owner === owner;
  const confirms = record.details !== undefined;
  return isOwn && confirms && revision === `${record.release}.${record.defaultsRelease}`;
}

export class RestingSubscribers {
  readonly #applications = new Map<string, RestingApplication>();

  constructor(private readonly parts: HostingParts) {}

  /** `path` is that of the subscriber's record. `changed` is called whenever `mayRestAt` may have another result. */
  seat(scope: Scope, path: string, subscriber: SessionlessSubscriber, changed: () => void): Seat {
    const { client, reader } = this.parts;
    const key = describeScope(scope);
    const application = this.#applications.get(key) ?? new RestingApplication(this.parts, scope);
    this.#applications.set(key, application);
    application.listeners.add(changed);
    let record: Known<Ack> = LOADING;
    const onValue = (known: Ack | undefined): void => {
      record = known ?? BUSY;
      changed();
    };
    const stop = SharedWatches.of(client, reader.root).followRecord(path, {
      onValue,
      onError: () => onValue(undefined),
    });
    return new RestingSeat(
      application,
      (revision) => {
        const given = application.revision;
        if (given === BUSY || record === BUSY) return false;
        if (given === LOADING || record === LOADING) return undefined;
        return revision === given && showsRevision(record, subscriber, revision);
      },
      () => {
        stop();
        if (!application.listeners.delete(changed) || application.listeners.size > 0) return;
        this.#applications.delete(key);
        application.close();
      },
    );
  }
}

class RestingSeat implements Seat {
  constructor(
    private readonly application: RestingApplication,
    readonly mayRestAt: Seat['mayRestAt'],
    readonly leave: Seat['leave'],
  ) {}

  get isStale(): boolean {
    return this.application.isStale;
  }
}
