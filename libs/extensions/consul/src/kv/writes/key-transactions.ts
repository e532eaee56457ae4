import { ProblemError } from '@corral/api';
import { onBehalfOf } from '@corral/api/internal';
import { ConfigStore, ConflictError, RolloutActiveError, type Scope } from '@corral/live-config';
import { describeScope, type JointPart, JointPublisher, trafficTargetValidators } from '@corral/live-config/internal';
import { Backoff } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { actorOf, authorize, type Caller, mayDo } from '@corral/serving';
import { Inject, Injectable } from '@nestjs/common';
import { isDeepStrictEqual } from 'node:util';
import type { ConsulCall } from '../../http/consul-call.js';
import { editKeys, type KeyChange } from '../../keys/edit-keys.js';
import { isSameScope, mayHoldPrefix, namespaceOfKey, scopeOfKey } from '../../keys/key-place.js';
import { isInherited } from '../../keys/suppliers.js';
import { ConsulPlatform, Ensemble } from '../../platform.js';
import { indexOfMoment } from '../indexes/release-timeline.js';
import type { KvPair } from '../kv-request.js';
import { pairOf, pairsOf } from '../kv-results.js';
import { ReleaseLoader, type StableKeys } from '../release-loader.js';
import { ScopeTree } from '../scope-tree.js';
import {
  isOnTree,
  isWrite,
  type KeyOperation,
  missingKeysOf,
  type Outcome,
  runOperations,
  UNRELEASED,
} from './key-operations.js';

/** A merged write is no larger than a transaction may be. */
const MERGED_MAX = 128;
const MERGED_LENGTH_MAX = 512 * 1024;
/** These statuses blame a key or a value, and mean that nothing was stored. Any other failure holds for all writes of a release. */
const REFUSALS: readonly number[] = [400, 413, 422];

interface Transaction {
  readonly caller: Caller;
  readonly operations: readonly KeyOperation[];
  /** A caller that does not return the results sets this to false, which saves the reads that find their indexes. */
  readonly needsResults: boolean;
  readonly signal: AbortSignal;
}

/** The request behind a transaction. */
interface WriteRequest {
  /** Throws if the caller has gone, whose write could otherwise replace a later one. */
  readonly checkWanted: () => void;
  /** Called if the write has joined another, and so causes no release of its own. */
  readonly onMerged: () => void;
}

interface Waiting extends Transaction, WriteRequest {
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (error: unknown) => void;
}

const isSingleWrite = ({ needsResults, operations }: Transaction): boolean =>
  !needsResults && operations.length === 1 && !isOnTree(operations[0]!);

/** A release has one author. The keys must differ, so that every value is validated and appears in the history. */
const mayJoin = (batch: readonly Waiting[], { caller, operations }: Transaction): boolean =>
  batch.length < MERGED_MAX &&
  batch.reduce((sum, each) => sum + each.operations[0]!.value.length, operations[0]!.value.length) <=
    MERGED_LENGTH_MAX &&
  isDeepStrictEqual(batch[0]!.caller, caller) &&
  batch.every((each) => each.operations[0]!.key !== operations[0]!.key);

/**
 * Writes to one scope would only make each other begin again, so this queue runs them in turn. Each release stores the scope's keys again,
 * so single writes that wait together become one release.
 */
class WriteQueue {
  /** For each scope that is being written, a promise that resolves when its last queued write has ended. */
  readonly #turns = new Map<string, Promise<void>>();
  /** The batches of single writes that have not begun, with their scopes. */
  readonly #open = new Map<Waiting[], string>();

  constructor(
    private readonly commit: (transaction: Transaction) => Promise<Outcome>,
    private readonly problemOf: ConsulPlatform['problemOf'],
  ) {}

  run(transaction: Transaction, request: WriteRequest): Promise<Outcome> {
    const scopes = transaction.operations.filter(isWrite).map(({ key }) => describeScope(scopeOfKey(key)));
    return new Promise((resolve, reject) => {
      const waiting = { ...transaction, ...request, resolve, reject };
      const own = [waiting];
      if (isSingleWrite(transaction)) {
        for (const [batch, scope] of this.#open) {
          if (scope !== scopes[0] || !mayJoin(batch, transaction)) continue;
          batch.push(waiting);
          return request.onMerged();
        }
        this.#open.set(own, scopes[0]!);
      }
      void this.#inTurn(scopes, own);
    });
  }

  async #inTurn(scopes: readonly string[], batch: Waiting[]): Promise<void> {
    const ended = Promise.all(scopes.map(async (name) => this.#turns.get(name))).then(() => {
      this.#open.delete(batch);
      return this.#settle(batch);
    });
    for (const name of scopes) this.#turns.set(name, ended);
    await ended;
    for (const name of scopes) if (this.#turns.get(name) === ended) this.#turns.delete(name);
  }

  /** Answers every write of a batch. A batch that is refused is halved, so that only the writes at fault fail. */
  async #settle(all: readonly Waiting[]): Promise<void> {
    const batch = all.filter(isStillWanted);
    if (batch.length === 0) return;
    try {
      const outcome = await this.commit({ ...batch[0]!, operations: batch.flatMap(({ operations }) => operations) });
      if (batch.length === 1 || outcome.errors.length === 0) return batch.forEach(({ resolve }) => resolve(outcome));
    } catch (error) {
      if (batch.length === 1 || !REFUSALS.includes(this.problemOf(error).status))
        return batch.forEach(({ reject }) => reject(error));
    }
    const half = Math.ceil(batch.length / 2);
    await this.#settle(batch.slice(0, half));
    await this.#settle(batch.slice(half));
  }
}

/** Rejects a write whose caller has gone, or whose time is over. */
function isStillWanted({ checkWanted, reject, signal }: Waiting): boolean {
  try {
    checkWanted();
    signal.throwIfAborted();
    return true;
  } catch (error) {
    reject(error);
    return false;
  }
}

const RETRY = { minMs: 4, maxMs: 64 };
const COMMENT_KEY_LENGTH_MAX = 200;

const subjectOf = (namespace: string) => ({ kind: 'namespace', namespace }) as const;
const isIn = (scope: Scope, key: string): boolean => isSameScope(scopeOfKey(key), scope);

/**
 * This service turns operations on keys into releases. It reads the keys, runs the operations on them, and releases the outcome on the
 * condition that no other release has come between. If one has, it begins again, so concurrent writers never see a conflict.
 */
@Injectable()
export class KeyTransactions {
  @Inject(ConfigStore) private readonly store!: ConfigStore;
  @Inject(ReleaseLoader) private readonly loader!: ReleaseLoader;
  @Inject(ScopeTree) private readonly tree!: ScopeTree;
  readonly #joint: JointPublisher;
  readonly #queue: WriteQueue;

  constructor(
    private readonly ensemble: Ensemble,
    registry: Registry,
    private readonly platform: ConsulPlatform,
  ) {
    const { config, keys, problemOf } = platform;
    this.#queue = new WriteQueue((transaction) => this.#repeat(transaction), problemOf);
    const applicationValidators = trafficTargetValidators(registry);
    this.#joint = new JointPublisher(ensemble.client, { root: config.configRoot, keys, applicationValidators });
  }

  /** @throws ProblemError, and the errors of a release */
  async run(call: ConsulCall, operations: readonly KeyOperation[], needsResults: boolean): Promise<Outcome> {
    const { caller } = call;
    const errors = missingKeysOf(operations);
    if (errors.length > 0) return { errors, results: [], changes: [] };
    for (const operation of operations) {
      const namespace = isOnTree(operation) ? namespaceOfKey(operation.key) : scopeOfKey(operation.key).namespace;
      if (namespace !== undefined) authorize(caller, isWrite(operation) ? 'writer' : 'reader', subjectOf(namespace));
    }
    // A merged write gives up its place among the running writes, because it would keep out others that could join too.
    const request = { checkWanted: () => call.checkConnected(), onMerged: () => this.platform.requests.finished(call) };
    return this.ensemble.allowingWork({ deadline: this.ensemble.deadline() }, (signal) =>
      this.#queue.run({ caller, operations, needsResults, signal }, request),
    );
  }

  async #repeat(transaction: Transaction): Promise<Outcome> {
    const { client, clock } = this.ensemble;
    const backoff = new Backoff(RETRY, client.lifetime.host.random);
    for (;;) {
      try {
        return await this.#attempt(transaction);
      } catch (error) {
        if (!(error instanceof ConflictError) || error instanceof RolloutActiveError) throw error;
      }
      await clock.sleep(backoff.nextDelayMs(), transaction.signal);
    }
  }

  async #attempt(transaction: Transaction): Promise<Outcome> {
    const { caller, operations, signal } = transaction;
    signal.throwIfAborted();
    const scopes = await this.loader.loadStable(caller, await this.#scopesOf(operations, signal));
    const byName = new Map(scopes.map((each) => [describeScope(each.scope), each]));
    checkNoRollout(transaction, scopes);
    const stateOf = (key: string): StableKeys['state'] => byName.get(describeScope(scopeOfKey(key)))!.state;
    const outcome = runOperations(operations, {
      get: (key) => pairOf(stateOf(key), key),
      isInherited: (key) => isInherited(stateOf(key).keys, key),
      list: (prefix) =>
        scopes.flatMap(({ isRemoved, state }) => (isRemoved ? [] : pairsOf(state, state.keys.list(prefix)))),
    });
    const results = outcome.results.filter(({ key }) => mayDo(caller, 'reader', subjectOf(scopeOfKey(key).namespace)));
    if (outcome.errors.length > 0) return { ...outcome, results: [] };
    const parts = await this.#partsOf(transaction, scopes, outcome.changes);
    if (parts.every(({ changes }) => changes.length === 0)) await this.#checkUnchanged(parts, signal);
    const releases = await this.#release(caller, parts, commentOn(outcome.changes), signal);
    if (!transaction.needsResults) return { ...outcome, results: [] };
    const made = parts.map((part, at) => ({ ...byName.get(describeScope(part.scope))!, release: releases[at]! }));
    return { ...outcome, results: await this.#withIndexes(results, made) };
  }

  /** Returns the scopes that the operations may concern. The reads that follow see all that was acknowledged before. */
  async #scopesOf(operations: readonly KeyOperation[], signal: AbortSignal): Promise<Scope[]> {
    if (operations.some(isOnTree)) await this.tree.ready().then(this.tree.catchUp);
    else await this.ensemble.client.sync('/', { signal });
    const scopes = operations.flatMap((each) =>
      isOnTree(each) ? this.tree.scopesBelow(each.key) : scopeOfKey(each.key),
    );
    return [
      ...new Map(
        scopes.map(({ application, namespace }) => [`${namespace}/${application ?? ''}`, { namespace, application }]),
      ).values(),
    ];
  }

  /** Returns a part for each scope that is changed, or on whose keys the outcome depends. */
  async #partsOf(
    { caller, operations }: Transaction,
    scopes: readonly StableKeys[],
    changes: readonly KeyChange[],
  ): Promise<JointPart[]> {
    const parts: JointPart[] = [];
    const byScope = new Map(scopes.map(({ scope }): [string, KeyChange[]] => [describeScope(scope), []]));
    for (const change of changes) byScope.get(describeScope(scopeOfKey(change.key)))!.push(change);
    for (const stable of scopes) {
      const { release, scope, state } = stable;
      const own = byScope.get(describeScope(scope))!;
      if (own.length > 0) authorizeFound(caller, scope.namespace);
      const isRead = operations.some((each) =>
        isOnTree(each) ? each.verb === 'get-tree' && state.keys.list(each.key).length > 0 : isIn(scope, each.key),
      );
      const documents = own.length === 0 ? [] : await editKeys(state.keys, own, await this.loader.loadSchemas(stable));
      // Consul's keys need no application, so a new name that resembles another is no mistake.
      const force = release === 0;
      if (isRead || documents.length > 0)
        parts.push({ scope, expectedRelease: release, changes: documents, force, isVerbatim: true });
    }
    return parts;
  }

  /** Scopes are read one after another, so they form one state only if none has changed meanwhile. @throws ConflictError */
  async #checkUnchanged(parts: readonly JointPart[], signal: AbortSignal): Promise<void> {
    if (parts.length < 2) return;
    const statuses = await Promise.all(parts.map(({ scope }) => this.store.status(scope, { signal })));
    const moved = statuses.find(({ release }, at) => release !== parts[at]!.expectedRelease);
    if (moved !== undefined) throw new ConflictError(moved.release);
  }

  /** Resolves with the release of each part. */
  async #release(caller: Caller, parts: readonly JointPart[], comment: string, signal: AbortSignal): Promise<number[]> {
    if (parts.every(({ changes }) => changes.length === 0)) return parts.map(({ expectedRelease }) => expectedRelease);
    const actor = actorOf(caller);
    const author = actor.authorOf(undefined);
    if (parts.length > 1) return this.platform.feeds.writing(this.#joint.publish(parts, { author, comment, signal }));
    // The request carries the caller's identity, so that it cannot approve its own proposal.
    const { signal: _signal, ...identity } = onBehalfOf({ actor, signal });
    const publishing = this.store.publish({ ...parts[0]!, author, comment, ...identity }, { signal });
    return [(await this.platform.feeds.writing(publishing)).release.release];
  }

  /** Gives the pairs that were written the indexes that a read now shows. */
  async #withIndexes(results: readonly KvPair[], scopes: readonly StableKeys[]): Promise<KvPair[]> {
    const complete = async (pair: KvPair): Promise<KvPair> => {
      if (pair.modify !== UNRELEASED) return pair;
      const { release, scope, state: before } = scopes.find((each) => isIn(each.scope, pair.key))!;
      const defaults = scopes.find((each) => isSameScope(each.scope, { namespace: scope.namespace }));
      const defaultsRelease = defaults?.release ?? before.moment[1]?.record.release ?? 0;
      const state = await this.loader.load(scope, { release, defaultsRelease }, false);
      const index = indexOfMoment(state.moment);
      const { create = index, modify = index } = pairOf(state, pair.key) ?? {};
      return { ...pair, create, modify };
    };
    return Promise.all(results.map(complete)).catch((error: unknown) => {
      throw this.platform.unknownIfUnanswered(error);
    });
  }
}

/** A prefix that ends within the name of a namespace is authorized only once its keys are known. @throws ProblemError */
function authorizeFound(caller: Caller, namespace: string): void {
  if (mayDo(caller, 'reader', subjectOf(namespace))) return authorize(caller, 'writer', subjectOf(namespace));
  // The caller has not named this namespace, and may not learn its name.
  throw new ProblemError(
    'forbidden',
    `the token "${caller.name}" needs the role writer on every namespace that has keys with this prefix; begin the prefix with a namespace and a slash`,
  );
}

/** A write that leaves the stable release as it is must wait too, because the rollout would undo it. @throws RolloutActiveError */
function checkNoRollout({ caller, operations }: Transaction, scopes: readonly StableKeys[]): void {
  const writes = operations.filter(isWrite);
  for (const { candidate, release, scope } of scopes) {
    if (candidate === undefined || !mayDo(caller, 'writer', subjectOf(scope.namespace))) continue;
    if (writes.some((each) => (isOnTree(each) ? mayHoldPrefix(scope, each.key) : isIn(scope, each.key))))
      throw new RolloutActiveError(release, candidate);
  }
}

function commentOn(changes: readonly KeyChange[]): string {
  const [first, ...others] = changes;
  const action = `${first?.value === undefined ? 'deleted' : 'set'} ${JSON.stringify(first?.key.slice(0, COMMENT_KEY_LENGTH_MAX))}`;
  return `${action}${others.length === 0 ? '' : ` and changed ${others.length} more keys`} through Consul's API`;
}
