import { type Fence, type MultiOperation, ops } from '@corral/client';
import { ErrorCode } from '@corral/model';
import { decodeRecord, encodeRecord } from '@corral/primitives';
import { isDeepStrictEqual } from 'node:util';
import type { Draft } from '../../plan/draft.js';
import type { RolloutChoice } from '../../plan/policy.js';
import { unlessUnreadable } from '../../plan/secret-holders.js';
import { type ContentRef, decodeContent, sha256 } from '../../records/content.js';
import { rewriteSecrets, tokensInBackground } from '../../records/offload.js';
import type { DocumentEntry, ReleaseRecord } from '../../records/record.js';
import { judgingOf } from '../../records/release-watch.js';
import { decodeStages } from '../../records/rollout-spec.js';
import { type DroppedRevert, isWaiting, type Timing } from '../../records/scheduled-change.js';
import type { DocumentChangeInfo, ReleaseSource } from '../../records/types.js';
import { BoundedCache } from '../../values/background/bounded-cache.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import {
  ApprovalRequiredError,
  ForbiddenError,
  IntegrityError,
  LiveConfigError,
  NotFoundError,
  TooLargeError,
} from '../../values/errors.js';
import { limits } from '../../values/limits.js';
import { describeScope, documentId, type Scope, type DocumentKeyName } from '../../values/names.js';
import {
  childrenOf,
  type ConfigClient,
  ensureZnode,
  hasCode,
  unlessDenied,
  withSignal,
} from '../../znodes/client-port.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { unlessRace } from '../publishing/release-writer.js';
import { identitiesOf, type OnBehalfOf } from './identity.js';
import { areUntouched, proposedKeys } from './proposed-keys.js';

/** Of one namespace. At this number, the older half of those that are no longer pending is deleted. */
const PROPOSALS_MAX = 1000;
export const ID_LENGTH = 20;

export interface Decision {
  /** The authenticated identity, such as `token:bob`. */
  readonly by: string;
  readonly atMs: number;
  /** Why the proposal was rejected. */
  readonly reason?: string;
  /** The release that the approval made. */
  readonly release?: number;
}

/** A change that waits for approval, or has waited. */
export interface Approval {
  /** Identifies the proposal and its exact content. */
  readonly id: string;
  readonly scope: Scope;
  readonly kind: 'release' | 'removal';
  /** `outdated` means that a release after `base` conflicts with the proposal, as by changing one of its keys, or that its file or folder no longer asks for it. The proposal can then no longer be approved. */
  readonly status: 'approved' | 'outdated' | 'pending' | 'rejected';
  /** The release that the proposal is based on. */
  readonly base: number;
  readonly author: string;
  readonly comment: string;
  readonly createdAtMs: number;
  readonly changes: readonly DocumentChangeInfo[];
  /** The names of the schemas that the proposal adds, changes or removes. */
  readonly schemas: readonly string[];
  /** Where promoted values came from, as the proposer has stated it. */
  readonly promotedFrom?: string | undefined;
  /** What the release would warn of. The field is absent if there is nothing. */
  readonly warnings?: readonly string[];
  /** The time for which the change is scheduled. By default, it is released when it is approved. */
  readonly atMs?: number | undefined;
  /** For how long the change lasts. By default, it stays. */
  readonly forMs?: number | undefined;
  readonly decision?: Decision;
}

/** What an approval carries out. Nothing of it changes after the proposal, and the id is its hash. */
export interface ProposedChange extends RolloutChoice {
  /** Absent for a removal. */
  readonly draft?: Draft | undefined;
  readonly droppedReverts?: readonly DroppedRevert[] | undefined;
  readonly force?: boolean | undefined;
  readonly source?: ReleaseSource | undefined;
}

export interface Proposal {
  readonly approval: Approval;
  /** The proposer's. An approver must have none of them. */
  readonly identities: readonly string[];
  /** The keys that it changes. Without them, any release outdates it. */
  readonly keys?: readonly DocumentKeyName[] | undefined;
  /** Set for a change with a time. `schedule/timed-proposals.ts` writes such proposals. */
  readonly timing?: Timing | undefined;
  readonly version: number;
}

type StoredChange = Omit<ProposedChange, 'draft'> & {
  readonly draft?: Omit<Draft, 'contents'> & { readonly contents: readonly { ref: ContentRef; base64: string }[] };
};

/** The znodes of proposals. A pending one has its change in a child, so that lists stay small and the collector cannot take its contents. */
export class ProposalStore {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #keys: KeyRing | undefined;
  /** Whether a proposal fits a release. Consoles list the proposals every few seconds, and the answer takes parsing. */
  readonly #fits = new BoundedCache<boolean>(10 * PROPOSALS_MAX);

  constructor(client: ConfigClient, reader: ScopeReader, keys: KeyRing | undefined) {
    this.#client = client;
    this.#reader = reader;
    this.#keys = keys;
  }

  /**
   * Stores a proposal, unless the same one is pending. With `mergeableOn`, the record of its base, it outlasts releases of other keys.
   * @throws ApprovalRequiredError with its id, always; or what prevents it
   */
  async propose(
    summary: Omit<Approval, 'id' | 'status'>,
    change: ProposedChange,
    options: OnBehalfOf & { readonly fence?: Fence | undefined },
    mergeableOn?: ReleaseRecord,
  ): Promise<never> {
    const { base, scope, warnings } = summary;
    const { fence, signal } = options;
    const identities = await identitiesOf(this.#client, options);
    if (identities.length === 0) {
      throw new ForbiddenError(
        `namespace ${scope.namespace} requires approval, which requires an authenticated caller`,
      );
    }
    const data = encodeChange(change);
    if (data.length > limits.znodeBytesMax) {
      throw new TooLargeError('size of a change that requires approval', data.length, limits.znodeBytesMax);
    }
    const pending = await this.#findPending(summary, change, identities, signal);
    if (pending !== undefined) throw new ApprovalRequiredError(pending, describeScope(scope), warnings);
    await this.makeRoom(scope.namespace, signal);
    const context = { scope, keys: this.#keys, reader: this.#reader, signal };
    const keys = mergeableOn && change.draft && (await proposedKeys(mergeableOn, change.draft, context));
    let digest = sha256(Buffer.concat([Buffer.from(JSON.stringify([scope, base, identities])), data]));
    // The same change may be proposed again after a decision, under the next id.
    for (; ; digest = sha256(Buffer.from(digest))) {
      const id = digest.slice(0, ID_LENGTH);
      const path = this.pathOf(scope.namespace, id);
      const record = Buffer.from(encodeRecord({ approval: { ...summary, id, status: 'pending' }, identities, keys }));
      try {
        await this.#client.multi([ops.create(path, record), ops.create(`${path}/change`, data)], {
          ...withSignal(signal),
          fence,
        });
      } catch (error) {
        if (!hasCode(error, ErrorCode.nodeExists)) throw error;
        if ((await this.#read(path, signal))?.approval.status !== 'pending') continue;
      }
      throw new ApprovalRequiredError(id, describeScope(scope), warnings);
    }
  }

  /** Lists the namespaces that have had a proposal. */
  namespaces(signal?: AbortSignal): Promise<string[]> {
    return childrenOf(this.#client, `${this.#reader.root}/_approvals`, signal);
  }

  /** Newest first. Damaged ones are left out. */
  async list(namespace: string, signal?: AbortSignal): Promise<Proposal[]> {
    await this.#client.sync(this.pathOf(namespace), withSignal(signal));
    const ids = await childrenOf(this.#client, this.pathOf(namespace), signal);
    const all = await Promise.all(ids.map((id) => this.#read(this.pathOf(namespace, id), signal)));
    return all.filter((one) => one !== undefined).sort((a, b) => b.approval.createdAtMs - a.approval.createdAtMs);
  }

  /** @throws NotFoundError */
  async get(namespace: string, id: string, signal?: AbortSignal): Promise<Proposal> {
    await this.#client.sync(this.pathOf(namespace), withSignal(signal));
    const proposal = await this.#read(this.pathOf(namespace, id), signal);
    if (proposal === undefined) throw new NotFoundError(`approval ${id} in namespace ${namespace}`);
    return proposal;
  }

  /** Works like `get`, but returns `undefined` for a missing proposal, and does not wait for the member to catch up. */
  read(namespace: string, id: string, signal?: AbortSignal): Promise<Proposal | undefined> {
    return this.#read(this.pathOf(namespace, id), signal);
  }

  /** @throws IntegrityError */
  async changeOf({ id, scope }: Approval, signal?: AbortSignal): Promise<ProposedChange> {
    const path = `${this.pathOf(scope.namespace, id)}/change`;
    const text = (await this.#client.getOrUndefined(path, withSignal(signal)))?.data.toString();
    const stored = decodeRecord<StoredChange>(text ?? '');
    if (stored === undefined) throw new IntegrityError(path, 'is missing or damaged; propose the change again');
    const { draft, ...others } = stored;
    const contents = draft?.contents.map(({ base64, ref }) => ({ ref, bytes: Buffer.from(base64, 'base64') })) ?? [];
    return {
      ...others,
      rollout: others.rollout && decodeStages(others.rollout),
      draft: draft && { ...draft, contents },
    };
  }

  /** The writes of a decision. They fail if the proposal has been decided meanwhile, and with them the release in the same multi. */
  deciding({ approval, identities, version }: Proposal): MultiOperation[] {
    const path = this.pathOf(approval.scope.namespace, approval.id);
    const data = Buffer.from(encodeRecord({ approval, identities }));
    return [ops.set(path, data, version), ops.delete(`${path}/change`, 0)];
  }

  /** Lists the pending proposals that a source has made, in one scope or in all of a namespace. */
  async pendingFrom(
    source: string,
    namespace: string,
    signal: AbortSignal | undefined,
    scope?: Scope,
  ): Promise<Proposal[]> {
    const found: Proposal[] = [];
    for (const proposal of (await this.list(namespace, signal).catch(unlessDenied)) ?? []) {
      const { approval } = proposal;
      if (proposal.timing !== undefined) continue;
      if (approval.status !== 'pending' || approval.scope.application !== (scope ?? approval.scope).application)
        continue;
      // It may have been decided since the list was read.
      const change = await this.changeOf(approval, signal).catch(unlessUnreadable);
      if (change?.draft?.supply?.file === source) found.push(proposal);
    }
    return found;
  }

  /** Outdates the pending proposals of a source, except for the one that it still asks for. */
  async outdateFrom(source: string, scope: Scope, signal: AbortSignal | undefined, wanted?: string): Promise<void> {
    for (const { approval, identities, version } of await this.pendingFrom(source, scope.namespace, signal, scope)) {
      if (approval.id === wanted) continue;
      const data = Buffer.from(encodeRecord({ approval: { ...approval, status: 'outdated' }, identities }));
      const write = ops.set(this.pathOf(scope.namespace, approval.id), data, version);
      await this.#client.multi([write], withSignal(signal)).catch(unlessRace);
    }
  }

  /** The id of the proposer's pending proposal with the same effect. A pipeline repeats itself with another commit and plan. */
  async #findPending(
    { base, scope }: Pick<Approval, 'base' | 'scope'>,
    change: ProposedChange,
    identities: readonly string[],
    signal: AbortSignal | undefined,
  ): Promise<string | undefined> {
    const effectOf = async ({ draft, force, rollout, strategy, ...more }: ProposedChange): Promise<string> =>
      JSON.stringify([
        draft && (await meaningOf(draft, scope, this.#keys)),
        force,
        rollout,
        strategy,
        judgingOf(more),
        more.droppedReverts,
      ]);
    let wanted: string | undefined;
    for (const { approval, identities: proposers, timing } of await this.list(scope.namespace, signal)) {
      const isOpen = approval.status === 'pending' && approval.base === base && timing === undefined;
      if (!isOpen || approval.scope.application !== scope.application || !isDeepStrictEqual(proposers, identities))
        continue;
      // It may have been decided since the list was read.
      const proposed = await this.changeOf(approval, signal).catch((error: unknown) => {
        if (!(error instanceof IntegrityError)) throw error;
      });
      if (proposed && (await effectOf(proposed)) === (wanted ??= await effectOf(change))) return approval.id;
    }
    return undefined;
  }

  async #read(path: string, signal: AbortSignal | undefined): Promise<Proposal | undefined> {
    const znode = await this.#client.getOrUndefined(path, withSignal(signal));
    const { approval, identities, keys, timing } =
      (znode && decodeRecord<Partial<Proposal>>(znode.data.toString())) ?? {};
    if (znode === undefined || approval?.scope === undefined || identities === undefined) return undefined;
    const proposal = { approval, identities, keys, version: znode.stat.version };
    if (timing !== undefined)
      return { ...proposal, approval: { ...approval, atMs: timing.atMs, forMs: timing.forMs }, timing };
    if (approval.status !== 'pending') return proposal;
    return (await this.#fitsNow(proposal, signal))
      ? proposal
      : { ...proposal, approval: { ...approval, status: 'outdated' } };
  }

  async #fitsNow({ approval: { base, id, scope }, keys }: Proposal, signal: AbortSignal | undefined): Promise<boolean> {
    const { stable } = (await this.#reader.current(scope, signal)).current;
    const current = stable?.release ?? 0;
    if (current === base || keys === undefined) return current === base;
    const context = { scope, keys: this.#keys, reader: this.#reader, signal };
    const pair = `${id} ${stable?.record.hash}`;
    const fits = this.#fits.get(pair) ?? (await areUntouched(keys, { base, current }, context));
    this.#fits.set(pair, fits, 1);
    return fits;
  }

  /** Must precede the writes of a new proposal. @throws TooLargeError */
  async makeRoom(namespace: string, signal: AbortSignal | undefined): Promise<void> {
    const count = (await this.#client.exists(this.pathOf(namespace), withSignal(signal)))?.numChildren;
    if (count === undefined) return ensureZnode(this.#client, this.pathOf(namespace), signal);
    if (count < PROPOSALS_MAX) return;
    const closed = (await this.list(namespace, signal)).filter(isClosed);
    if (closed.length === 0) throw new TooLargeError('number of pending approvals', count + 1, PROPOSALS_MAX);
    for (const { approval, timing, version } of closed.slice(Math.floor(closed.length / 2))) {
      const path = this.pathOf(namespace, approval.id);
      const child = approval.status === 'outdated' && timing === undefined ? [ops.delete(`${path}/change`)] : [];
      await this.#client.multi([...child, ops.delete(path, version)], withSignal(signal)).catch(unlessRace);
    }
  }

  pathOf(namespace: string, id?: string): string {
    return `${this.#reader.root}/_approvals/${namespace}${id === undefined ? '' : `/${id}`}`;
  }
}

const isClosed = ({ approval, timing }: Proposal): boolean =>
  timing === undefined ? approval.status !== 'pending' : !isWaiting(timing);

function encodeChange({ draft, ...others }: ProposedChange): Buffer {
  const contents = draft?.contents.map(({ bytes, ref }) => ({ ref, base64: bytes.toString('base64') }));
  return Buffer.from(encodeRecord({ ...others, draft: draft && { ...draft, contents } }));
}

/**
 * What subscribers would get from a draft, for comparing it with another. Its bytes do not tell, because each encryption of a secret
 * differs. The result depends on decrypted values, so it must not be stored or shown.
 */
async function meaningOf(draft: Draft, scope: Scope, keys: KeyRing | undefined): Promise<unknown> {
  const documents: unknown[] = [];
  for (const entry of draft.documents) {
    documents.push([documentId(entry), entry.format, entry.encrypted, await contentOf(entry, draft, scope, keys)]);
  }
  const schemas = Object.entries(draft.schemas).map(([name, { hash }]) => [name, hash]);
  return { documents, schemas: Object.fromEntries(schemas) as unknown, rollbackOf: draft.rollbackOf };
}

async function contentOf(
  entry: DocumentEntry,
  { contents }: Draft,
  scope: Scope,
  keys: KeyRing | undefined,
): Promise<unknown> {
  const { hash } = entry.content;
  const written = contents.find(({ ref }) => ref.hash === hash);
  if (written === undefined || keys === undefined) return hash;
  try {
    const stored = { ...entry, content: decodeContent(written.ref, written.bytes, documentId(entry)) };
    const { content } = await rewriteSecrets('decrypt', stored, scope, keys);
    // The same value is another change once it is marked as a secret.
    const secrets = entry.encrypted ? [] : [...(await tokensInBackground(stored, scope)).keys()];
    return [sha256(Buffer.from(content)), secrets];
  } catch (error) {
    // Its key may have been retired.
    if (error instanceof LiveConfigError) return hash;
    throw error;
  }
}
