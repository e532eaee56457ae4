/**
 * Stores the proposals that have a time. An index names those that wait, roll out or have lately failed, so that one read finds what is due in all
 * namespaces. A proposal and its entry always change in one transaction, which is conditional on the proposal's version. A release that
 * carries these writes therefore happens once, whichever platforms try it.
 */
import { type Client, type MultiOperation, ops } from '@corral/client';
import { decodeRecord, encodeRecord } from '@corral/primitives';
import { sha256 } from '../../records/content.js';
import { indexEntryOf, schedulePath, scopeOfIndexEntry } from '../../records/paths.js';
import { isWaiting, type ScheduledChange, type ScheduleOutcome, type Timing } from '../../records/scheduled-change.js';
import type { ReleaseRequest } from '../../records/types.js';
import { decryptText, encryptText, isEncrypted, keyIdOf } from '../../values/encryption/encrypted-value.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { IntegrityError, NotFoundError, TooLargeError } from '../../values/errors.js';
import { limits } from '../../values/limits.js';
import { describeScope, type Scope } from '../../values/names.js';
import { childrenOf, type ConfigClient, ensureZnode, withSignal } from '../../znodes/client-port.js';
import { ID_LENGTH, type Proposal, type ProposalStore } from '../policy/proposal-store.js';
import { isRace } from '../publishing/release-writer.js';

export type TimedProposal = Proposal & { readonly timing: Timing };

/** A request without what belongs to the moment of its call. */
export type StoredRequest = Omit<ReleaseRequest, 'author' | 'expectedRelease' | 'fence' | 'forMs' | 'scope'>;

export interface IndexEntry {
  readonly name: string;
  readonly status: Timing['status'];
  /** The due time, or that of the failure. It is 0 for a change that is due when it is approved, or has been released. */
  readonly atMs: number;
  readonly id: string;
  readonly scope: Scope;
}

export const isTimed = (proposal: Proposal): proposal is TimedProposal => proposal.timing !== undefined;

export function describeTimed({ approval, timing }: TimedProposal): ScheduledChange {
  const { author, comment, createdAtMs, id, scope } = approval;
  const { atMs, documents, forMs, isDismissed, keys, outcome, reverts, status } = timing;
  return {
    id,
    scope,
    status,
    atMs,
    forMs,
    reverts,
    author,
    comment,
    createdAtMs,
    keys,
    documents,
    outcome,
    isDismissed,
  };
}

/** Returns the proposal as it is after its end. One that has not been approved can no longer be. */
export function ended(proposal: TimedProposal, status: Timing['status'], outcome: ScheduleOutcome): TimedProposal {
  const { approval, timing } = proposal;
  return {
    ...proposal,
    approval: approval.status === 'pending' ? { ...approval, status: 'outdated' } : approval,
    timing: { ...timing, status, outcome, documents: [], awaitsRollout: status === 'released' || undefined },
  };
}

/** Returns the name of the proposal's entry in the index, or `undefined` if it has none. */
export function entryNameOf({ approval: { id, scope }, timing }: TimedProposal): string | undefined {
  // The outcome of a rollout comes first, because the changes that wait depend on it.
  if (timing.awaitsRollout === true) return [timing.status, 0, id, indexEntryOf(scope)].join();
  const isReported = timing.status === 'failed' && timing.isDismissed !== true;
  if (!isWaiting(timing) && !isReported) return undefined;
  return [timing.status, timing.outcome?.atMs ?? timing.atMs ?? 0, id, indexEntryOf(scope)].join();
}

function entryOf(name: string): IndexEntry | undefined {
  const [, status, atMs, id, rest = ''] = /^(failed|pending|released|scheduled),(\d+),(\w+),(.+)$/u.exec(name) ?? [];
  const scope = scopeOfIndexEntry(rest);
  return scope && { name, status: status as Timing['status'], atMs: Number(atMs), id: id!, scope };
}

export class TimedProposals {
  readonly #client: ConfigClient;
  readonly #proposals: ProposalStore;
  readonly #keys: KeyRing | undefined;
  readonly #index: string;

  constructor(client: ConfigClient, root: string, proposals: ProposalStore, keys: KeyRing | undefined) {
    this.#client = client;
    this.#proposals = proposals;
    this.#keys = keys;
    this.#index = schedulePath(root);
  }

  newId(): string {
    return sha256(Buffer.from(this.#client.lifetime.host.newId())).slice(0, ID_LENGTH);
  }

  /** Returns the entries of the index, the earliest first. */
  async entries(signal: AbortSignal | undefined): Promise<IndexEntry[]> {
    const names = await childrenOf(this.#client, this.#index, signal);
    return names.flatMap((name) => entryOf(name) ?? []).sort((a, b) => a.atMs - b.atMs);
  }

  /** Resolves when the index has an entry. */
  async awaitEntry(signal: AbortSignal): Promise<void> {
    // Only a platform waits, and it has a whole client.
    for await (const list of (this.#client as Client).watchChildren(this.#index, { signal }))
      if (list !== undefined && list.children.length > 0) return;
  }

  /** Returns `undefined` if the entry no longer describes a proposal. */
  async behind({ id, name, scope }: IndexEntry, signal: AbortSignal | undefined): Promise<TimedProposal | undefined> {
    const proposal = await this.#proposals.read(scope.namespace, id, signal);
    return proposal !== undefined && isTimed(proposal) && entryNameOf(proposal) === name ? proposal : undefined;
  }

  /** Returns the proposals of a scope that await their approval or their time. */
  waitingIn(scope: Scope, signal: AbortSignal | undefined): Promise<TimedProposal[]> {
    return this.#indexedIn(scope, isWaiting, signal);
  }

  /** Returns the released proposals of a scope whose rollout has no recorded outcome yet. */
  rollingOutIn(scope: Scope, signal: AbortSignal | undefined): Promise<TimedProposal[]> {
    return this.#indexedIn(scope, ({ status }) => status === 'released', signal);
  }

  async #indexedIn(
    scope: Scope,
    isWanted: (entry: IndexEntry) => boolean,
    signal: AbortSignal | undefined,
  ): Promise<TimedProposal[]> {
    const name = describeScope(scope);
    const own = (await this.entries(signal)).filter((each) => isWanted(each) && describeScope(each.scope) === name);
    return (await Promise.all(own.map((entry) => this.behind(entry, signal)))).filter((each) => each !== undefined);
  }

  /** @throws NotFoundError */
  async get(scope: Scope, id: string, signal: AbortSignal | undefined): Promise<TimedProposal> {
    const proposal = await this.#proposals.get(scope.namespace, id, signal).catch((error: unknown) => {
      if (!(error instanceof NotFoundError)) throw error;
    });
    if (proposal && isTimed(proposal) && describeScope(proposal.approval.scope) === describeScope(scope))
      return proposal;
    throw new NotFoundError(`scheduled change ${id} of ${describeScope(scope)}`);
  }

  /** Must precede the writes of `creating`. @throws TooLargeError */
  async makeRoom(namespace: string, signal: AbortSignal | undefined): Promise<void> {
    await this.#proposals.makeRoom(namespace, signal);
    await ensureZnode(this.#client, this.#index, signal);
  }

  /** Returns the writes of a new proposal. A revert has no request. @throws TooLargeError */
  creating(proposal: TimedProposal, request?: StoredRequest): MultiOperation[] {
    const record = recordOf(proposal);
    const sealed = this.#seal(proposal, request);
    const sizeBytes = record.length + sealed.length;
    if (sizeBytes > limits.znodeBytesMax)
      throw new TooLargeError('size of a change that has a time', sizeBytes, limits.znodeBytesMax);
    return [
      ops.create(this.#pathOf(proposal), record),
      ops.create(this.#requestPathOf(proposal), sealed),
      ops.create(`${this.#index}/${entryNameOf(proposal)}`),
    ];
  }

  /** Returns the writes that replace a proposal. They fail if it has changed since it was read. */
  updating(before: TimedProposal, after: TimedProposal): MultiOperation[] {
    const writes = [ops.set(this.#pathOf(before), recordOf(after), before.version)] as MultiOperation[];
    if (isWaiting(before.timing) && !isWaiting(after.timing)) writes.push(ops.delete(this.#requestPathOf(before)));
    const oldName = entryNameOf(before);
    const newName = entryNameOf(after);
    if (oldName === newName) return writes;
    if (oldName !== undefined) writes.push(ops.delete(`${this.#index}/${oldName}`));
    if (newName !== undefined) writes.push(ops.create(`${this.#index}/${newName}`));
    return writes;
  }

  /** Replaces a proposal. Returns false if it has changed since it was read. */
  async update(before: TimedProposal, after: TimedProposal, signal: AbortSignal | undefined): Promise<boolean> {
    return this.write(this.updating(before, after), signal);
  }

  /** Returns false if another writer was first. */
  async write(writes: readonly MultiOperation[], signal: AbortSignal | undefined): Promise<boolean> {
    try {
      await this.#client.multi(writes, withSignal(signal));
      return true;
    } catch (error) {
      if (isRace(error)) return false;
      throw error;
    }
  }

  /** Deletes an entry whose proposal is gone. Another platform may have read a newer state, so the member catches up first. */
  async dropIfOrphaned(entry: IndexEntry, signal: AbortSignal | undefined): Promise<void> {
    await this.#client.sync(this.#index, withSignal(signal));
    if ((await this.behind(entry, signal)) === undefined)
      await this.write([ops.delete(`${this.#index}/${entry.name}`)], signal);
  }

  /** @throws IntegrityError | KeyMissingError */
  async requestOf(proposal: TimedProposal, signal: AbortSignal | undefined): Promise<StoredRequest> {
    const path = this.#requestPathOf(proposal);
    const znode = await this.#client.getOrUndefined(path, withSignal(signal));
    const text = decryptText(znode?.data.toString() ?? '', placeOf(proposal), this.#keys);
    const request = decodeRecord<{ request?: StoredRequest }>(text)?.request;
    if (request === undefined) throw new IntegrityError(path, 'is missing or damaged; schedule the change again');
    return request;
  }

  /** Encrypts a waiting request with the first key, if it is under another, so that a rotation can retire the earlier one. */
  async reseal(proposal: TimedProposal, signal: AbortSignal | undefined): Promise<void> {
    if (this.#keys === undefined || proposal.timing.reverts !== undefined) return;
    const path = this.#requestPathOf(proposal);
    const sealed = (await this.#client.getOrUndefined(path, withSignal(signal)))?.data.toString() ?? '';
    if (!isEncrypted(sealed) || keyIdOf(sealed) === this.#keys.primaryId) return;
    await this.write([ops.set(path, this.#seal(proposal, await this.requestOf(proposal, signal)))], signal);
  }

  /** A request has its secrets in the clear, so it is encrypted as a whole. Without keys, a scope has no secrets. */
  #seal(proposal: TimedProposal, request: StoredRequest | undefined): Buffer {
    if (request === undefined) return Buffer.alloc(0);
    const text = encodeRecord({ request });
    return Buffer.from(this.#keys === undefined ? text : encryptText(text, placeOf(proposal), this.#keys));
  }

  #pathOf({ approval: { id, scope } }: TimedProposal): string {
    return this.#proposals.pathOf(scope.namespace, id);
  }

  /** The child is not named `change`, because 0.7.0 would release that at once when it is approved. */
  #requestPathOf(proposal: TimedProposal): string {
    return `${this.#pathOf(proposal)}/request`;
  }
}

const recordOf = ({ approval, identities, timing }: TimedProposal): Buffer =>
  Buffer.from(encodeRecord({ approval, identities, timing }));

const placeOf = ({ approval: { id, scope } }: TimedProposal): string =>
  `scheduled change ${id} of ${describeScope(scope)}`;
