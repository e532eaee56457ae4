import type { ConfigSnapshot, ConfigTree, RejectionReason, SnapshotValidator } from '@corral/live-config';
import { type Reservations, restartReason, valueAt } from '@corral/live-config/internal';
import type { Logger } from '@corral/primitives';
import { isDeepStrictEqual } from 'node:util';
import type { Subscription } from '../ports/ports.js';
import { type Environment, type Variables, variablesOf } from '../variables/variables.js';
import type { ConfigIssue } from './config-errors.js';
import { covers, type StartReads } from './start-reads.js';
import { changesBetween, type TreeChange, withValue } from './tree-changes.js';

export interface PendingRestartParts {
  /** The application's validators. Both a release and what is left of it must pass them. */
  readonly validators: readonly SnapshotValidator[];
  readonly startReads?: StartReads | undefined;
  /** The variables that this process has loaded at its start, if it loads any. */
  readonly variables: Variables | undefined;
  readonly environment: Environment;
  /** Whether a supervisor can start this process on the variables of a rollout. */
  readonly isSupervised: boolean;
  readonly log: Logger;
}

/** A release, divided into what the process uses now and what waits. */
interface Split {
  readonly view: ConfigSnapshot;
  readonly waiting: readonly TreeChange[];
  /** The names under which the process reports what waits. */
  readonly pendingKeys?: readonly string[] | undefined;
  readonly restartReason: RejectionReason | undefined;
  /** Why the release does not count as applied although nothing waits: it has changed a variable that the environment hides. */
  readonly hiddenChange?: RejectionReason | undefined;
}

const nameOf = ({ keys }: TreeChange): string => keys.join('.');

/**
 * Keeps the old value of everything that needs a restart, and lets the rest of each release through, as PostgreSQL's `pending_restart`
 * does. The whole process sees the same view, so no two parts of it disagree about a value.
 */
export class PendingRestart {
  readonly #parts: PendingRestartParts;
  readonly #splits = new WeakMap<ConfigSnapshot, Split>();
  readonly #validators: Set<SnapshotValidator>;
  #source: Subscription | undefined;

  constructor(parts: PendingRestartParts) {
    this.#parts = parts;
    this.#validators = new Set(parts.validators);
  }

  readonly validate = async (release: ConfigSnapshot): Promise<readonly ConfigIssue[]> => {
    const issues = [...(await this.#issuesOf(release)), ...(await this.#canaryIssuesOf(release))];
    if (issues.length > 0) return issues;
    const split = await this.#split(release);
    this.#splits.set(release, { ...split, hiddenChange: this.#hiddenChange(release) });
    return issues;
  };

  /** Returns the subscription as the application sees it. `validate` must be its validator. */
  follow(source: Subscription): Subscription {
    this.#source = source;
    const viewOf = (release: ConfigSnapshot): ConfigSnapshot => this.#splits.get(release)!.view;
    let [release, view] = [source.current, viewOf(source.current)];
    source.setReservations((taken) => this.#reservationsOf(taken));
    source.onChange((taken) => this.#logWaiting(taken));
    this.#logWaiting(release);
    return {
      get current() {
        if (source.current !== release) view = viewOf((release = source.current));
        return view;
      },
      get isStale() {
        return source.isStale;
      },
      get yieldsJobs() {
        return source.yieldsJobs;
      },
      get lastFailure() {
        return source.lastFailure;
      },
      onChange: (handler) => source.onChange((next, previous) => handler(viewOf(next), previous && viewOf(previous))),
      addValidator: (validator) => {
        this.#validators.add(validator);
        return () => this.#validators.delete(validator);
      },
      // A process with variables reads them from `process.env`, which no schema describes.
      declare: ({ isPartial, keys }) =>
        source.declare?.({ keys, isPartial: isPartial === true || this.#parts.variables !== undefined }),
      meterFlags: source.meterFlags?.bind(source),
      countRequest: source.countRequest.bind(source),
      setHealthy: source.setHealthy.bind(source),
      setReservations: source.setReservations.bind(source),
      close: source.close?.bind(source),
    };
  }

  #reservationsOf(release: ConfigSnapshot): Reservations {
    const { hiddenChange, pendingKeys, restartReason: reason, waiting } = this.#splits.get(release)!;
    const hiddenVariables = this.#parts.variables && this.#parts.environment.hidden(variablesOf(release));
    return {
      restartReason: reason ?? hiddenChange,
      isRestartPending: waiting.length > 0,
      pendingKeys,
      hiddenVariables,
    };
  }

  /** A release that changes nothing comes from a command that was run again, which must get the same answer. */
  #hiddenChange(release: ConfigSnapshot): RejectionReason | undefined {
    const last = this.#source?.current;
    if (this.#parts.variables === undefined || last === undefined) return undefined;
    if (isDeepStrictEqual(release.values, last.values)) return this.#splits.get(last)?.hiddenChange;
    return this.#parts.environment.hiddenChange(variablesOf(last), variablesOf(release));
  }

  #logWaiting(taken: ConfigSnapshot): void {
    const keys = this.#splits.get(taken)!.waiting.map(nameOf).join(',');
    if (keys !== '') this.#parts.log('warn', 'some values wait for a restart', { release: taken.release, keys });
  }

  async #split(release: ConfigSnapshot): Promise<Split> {
    const last = this.#source && this.#splits.get(this.#source.current);
    const running = last?.view;
    const variables = this.#changedVariables(release, running);
    const paths = (running && this.#parts.startReads?.changedPaths(release, running)) ?? [];
    if (variables.length + paths.length === 0) return { view: release, waiting: [], restartReason: undefined };
    const changes = running === undefined ? [] : changesBetween(running.values, release.values);
    let waiting = [...variables];
    for (const change of paths.length === 0 ? [] : changes) {
      const isKnown = variables.some((variable) => nameOf(variable) === nameOf(change));
      if (!isKnown && (await this.#isReadAtStart(change, paths, running!))) waiting.push(change);
    }
    let view = withValues(
      release,
      waiting.reduce((tree, { before, keys }) => withValue(tree, keys, before), release.values),
    );
    // The other values may be valid only together with those that wait.
    const isWhole = (await this.#pathsChangedBy(view, running))?.length !== 0;
    if (isWhole) [view, waiting] = [running ?? release, [...variables, ...changes]];
    // A release that changes nothing comes from a command that was run again, which must get the same answer.
    const isRepeated = release.release === running?.release && release.defaultsRelease === running.defaultsRelease;
    const isRetry = !isRepeated && isDeepStrictEqual(release.values, this.#source?.current.values);
    const isNew =
      isWhole ||
      isRetry ||
      waiting.some((change) => last?.waiting.some((known) => isDeepStrictEqual(known, change)) !== true);
    const pendingKeys = [...new Set([...variables.map(nameOf), ...paths])].sort();
    const isReported = isNew || (isRepeated && last?.restartReason !== undefined);
    return { view, waiting, pendingKeys, restartReason: isReported ? restartReason(pendingKeys) : undefined };
  }

  /** Without a supervisor, every start loads the stable variables, so a rollout would wait for the restart in vain. */
  async #canaryIssuesOf(release: ConfigSnapshot): Promise<ConfigIssue[]> {
    if (this.#parts.isSupervised || this.#parts.variables === undefined) return [];
    const known = this.#source === undefined ? {} : variablesOf(this.#source.current);
    const changed = this.#changedVariables(release, undefined).filter(
      (change) => this.#source === undefined || known[nameOf(change)] !== change.after,
    );
    if (changed.length === 0 || !((await this.#source?.isCandidate?.(release)) ?? release.isCandidate)) return [];
    const remedy =
      'start it with --import @corral/nest/restart (or @corral/sdk/restart), or release without stages and restart it';
    return [{ path: '', message: `this process cannot be a canary of ${changed.map(nameOf).join(', ')}; ${remedy}` }];
  }

  /** @throws Error for a variable that a release may not set */
  #changedVariables(release: ConfigSnapshot, running: ConfigSnapshot | undefined): TreeChange[] {
    const { variables: loaded } = this.#parts;
    if (loaded === undefined) return [];
    const changes = changesBetween(loaded, this.#parts.environment.visible(variablesOf(release)));
    return changes.map((change) => ({ ...change, before: (running?.values ?? loaded)[nameOf(change)] }));
  }

  /** A factory of @nestjs/config derives paths from top-level keys, so only a trial shows whether such a key matters. */
  async #isReadAtStart(change: TreeChange, paths: readonly string[], running: ConfigSnapshot): Promise<boolean> {
    const name = nameOf(change);
    if (paths.some((path) => covers(path, name) || covers(name, path.replaceAll('[', '.')))) return true;
    if (change.keys.length > 1) return false;
    const trial = withValues(running, withValue(running.values, change.keys, change.after));
    return ((await this.#pathsChangedBy(trial, running))?.length ?? 0) > 0;
  }

  /** Resolves with `undefined` if the snapshot is invalid. */
  async #pathsChangedBy(snapshot: ConfigSnapshot, running: ConfigSnapshot | undefined): Promise<string[] | undefined> {
    const issues = await this.#issuesOf(snapshot).catch(() => undefined);
    if (issues?.length !== 0) return undefined;
    return (running && this.#parts.startReads?.changedPaths(snapshot, running)) ?? [];
  }

  async #issuesOf(snapshot: ConfigSnapshot): Promise<readonly ConfigIssue[]> {
    for (const validate of this.#validators) {
      const issues = (await validate(snapshot)) ?? [];
      if (issues.length > 0) return issues;
    }
    return [];
  }
}

function withValues(snapshot: ConfigSnapshot, values: ConfigTree): ConfigSnapshot {
  return { ...snapshot, values, get: ((path: string) => valueAt(values, path)) as ConfigSnapshot['get'] };
}
