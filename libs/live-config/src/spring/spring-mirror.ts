import type { HostClock } from '@corral/client/internal';
import type { Logger } from '@corral/primitives';
import { JobRounds } from '../ensemble/job-rounds.js';
import type { ConfigClient } from '../ensemble/client-port.js';
import { ROOT_DEFAULT, springElectionPath, springWriterPath } from '../layout/paths.js';
import { checkName, describeScope, type Scope } from '../names.js';
import type { ConfigStore } from '../store/config-store.js';
import { isRace } from '../store/publishing/release-writer.js';
import { SPRING_ROOT } from './layout.js';
import { SpringView, type SpringWriteResult } from './spring-view.js';
import { clockOf } from '../clock.js';
import type { Clock } from '../legacy/clock-option.js';

const INTERVAL_MS = 1000;
/** What could not be written is tried again after this: nothing tells when what was in the way has gone. */
const RETRY_MS = 10_000;
/** What was written is compared again after this: another program may have changed it. */
const CHECK_MS = 60_000;

/** How a `SpringMirror` is set up. */
export interface SpringMirrorOptions {
  /** Whose applications are written. Spring's layout knows no namespaces, so each needs a root of its own. */
  readonly namespace: string;
  /** Spring's root. `/config` by default. */
  readonly root?: string | undefined;
  /** The store's root. `/corral/config` by default. */
  readonly configRoot?: string | undefined;
  /** Writes encrypted values in the clear, for every client to read. They are left out otherwise. */
  readonly decrypt?: boolean | undefined;
  /** How often it looks for new applications and for the claim. 1 s by default. */
  readonly intervalMs?: number | undefined;
  /** How it is known among platforms. */
  readonly id?: string;
  readonly logger?: Logger;
  readonly clock?: Clock;
}

/** What is being done for one scope. */
interface Kept {
  task: Promise<void> | undefined;
  /** Ends the task, so that it can begin anew. */
  stop: AbortController;
  /** When it is written again: soon after something was in the way, later to undo what others changed. */
  retryAtMs: number | undefined;
  /** The last trouble told, so that the same is not told every time. */
  told: string | undefined;
}

/**
 * Keeps Spring's layout written from the releases of a namespace. Every platform runs one; the elected one writes, and another goes on when
 * that one dies. A mirror that has been replaced can do no harm, because every write is fenced by the release that it was made from.
 */
export class SpringMirror {
  readonly #store: ConfigStore;
  readonly #view: SpringView;
  readonly #options: SpringMirrorOptions;
  readonly #logger: Logger;
  readonly #clock: HostClock;
  readonly #rounds: JobRounds;
  readonly #kept = new Map<string, Kept>();
  #abort = new AbortController();

  /** @throws InvalidInputError */
  constructor(client: ConfigClient, store: ConfigStore, options: SpringMirrorOptions) {
    const { namespace, root = SPRING_ROOT, configRoot = ROOT_DEFAULT, intervalMs = INTERVAL_MS } = options;
    checkName('namespace', namespace);
    this.#store = store;
    this.#view = new SpringView(client, store, { root, configRoot });
    this.#options = options;
    this.#logger = options.logger ?? (() => undefined);
    this.#clock = clockOf(client, options.clock);
    this.#rounds = new JobRounds(client, {
      claim: springWriterPath(configRoot, root),
      election: springElectionPath(configRoot, root),
      id: options.id ?? client.lifetime.host.newId(),
      intervalMs,
      clock: this.#clock,
      round: (signal) => this.#round(signal),
      onIdle: () => this.#abort.abort(),
      onFailed: (error) =>
        this.#logger('warn', "failed to write Spring's layout, will retry", { error: String(error) }),
    });
  }

  /** Whether it is this one that writes, as far as it knows. */
  get isActive(): boolean {
    return this.#rounds.isActive;
  }

  start(): void {
    this.#rounds.start();
  }

  /** Stops, and lets another write. */
  async stop(): Promise<void> {
    await this.#rounds.stop();
    this.#abort.abort();
    await Promise.all([...this.#kept.values()].flatMap(({ task }) => task ?? []));
  }

  async #round(signal: AbortSignal): Promise<void> {
    const { namespace } = this.#options;
    const applications = await this.#store.listApplications(namespace, { withRemoved: true, signal });
    if (this.#abort.signal.aborted) this.#abort = new AbortController();
    for (const scope of [{ namespace }, ...applications.map((application) => ({ namespace, application }))]) {
      const id = describeScope(scope);
      const kept = this.#kept.get(id) ?? newlyKept();
      this.#kept.set(id, kept);
      this.#attend(scope, kept);
    }
  }

  /** Sees to it that a scope is written after each release, and once more when something was in the way. */
  #attend(scope: Scope, kept: Kept): void {
    const isDue = kept.retryAtMs === undefined || kept.retryAtMs <= this.#clock.nowMs();
    if (kept.task !== undefined) {
      // It waits for a release; the next round begins anew.
      if (kept.retryAtMs !== undefined && isDue) kept.stop.abort();
      return;
    }
    if (!isDue) return;
    kept.retryAtMs = undefined;
    kept.stop = new AbortController();
    const signal = AbortSignal.any([this.#abort.signal, kept.stop.signal]);
    kept.task = this.#keep(scope, kept, signal).finally(() => (kept.task = undefined));
  }

  /** Writes a scope after each release, until that is not possible. */
  async #keep(scope: Scope, kept: Kept, signal: AbortSignal): Promise<void> {
    const { decrypt } = this.#options;
    try {
      for await (const result of this.#view.mirror(scope, { decrypt, signal })) {
        this.#tell(scope, result);
        const [refusal] = result.refused;
        if (refusal !== undefined) this.#retryLater(scope, kept, refusal.join(' '));
        else Object.assign(kept, { told: undefined, retryAtMs: this.#clock.nowMs() + CHECK_MS });
      }
    } catch (error) {
      // Another client changed the same znodes: the next round tries again.
      if (!signal.aborted && !isRace(error)) this.#retryLater(scope, kept, String(error));
    }
  }

  #tell(scope: Scope, { release, contexts, changes, skipped }: SpringWriteResult): void {
    if (changes === 0) return;
    const left = skipped.size === 0 ? {} : { leftOut: [...skipped.keys()].slice(0, 10).join('; ') };
    const fields = { scope: describeScope(scope), release, contexts: contexts.length, ...left };
    this.#logger('info', "wrote release into Spring's layout", fields);
  }

  #retryLater(scope: Scope, kept: Kept, reason: string): void {
    kept.retryAtMs = this.#clock.nowMs() + RETRY_MS;
    if (kept.told === reason) return;
    kept.told = reason;
    this.#logger('warn', "failed to write release into Spring's layout", { scope: describeScope(scope), reason });
  }
}

function newlyKept(): Kept {
  return { task: undefined, stop: new AbortController(), retryAtMs: undefined, told: undefined };
}
