import type { CallOptions, MultiOperation } from '@corral/client';
import type { HostClock } from '@corral/timing';
import { type Draft, type DraftBuilder, inlineOf } from '../../plan/draft.js';
import { plan } from '../../plan/plan.js';
import type { StagingPlan } from '../../plan/types.js';
import { diffInBackground } from '../../records/offload.js';
import { EMPTY_RECORD, type ReleaseRecord } from '../../records/record.js';
import { isWaiting } from '../../records/scheduled-change.js';
import { budgetOf } from '../../values/background/run-in-background.js';
import type { DocumentDiff } from '../../values/diff/documents.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { ConflictError, ForbiddenError, LiveConfigError, NotFoundError } from '../../values/errors.js';
import { checkName, checkText, documentId } from '../../values/names.js';
import { type ConfigClient, withSignal } from '../../znodes/client-port.js';
import { readDocuments } from '../../znodes/read-documents.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { readState } from '../planning/stored-scope.js';
import type { Publisher } from '../publishing/publisher.js';
import { isRace } from '../publishing/release-writer.js';
import type { Remover } from '../publishing/remover.js';
import { dropRevert } from '../schedule/drop-revert.js';
import { ended, isTimed, type TimedProposal, type TimedProposals } from '../schedule/timed-proposals.js';
import { identitiesOf } from './identity.js';
import type { Approval, Decision, Proposal, ProposalStore, ProposedChange } from './proposal-store.js';

type Call = Pick<CallOptions, 'signal'>;

/** An approval with what its reviewer needs to see. Both lists are empty after the decision. */
export interface ApprovalDetails extends Approval, StagingPlan {
  /** The changes to the documents, with secrets masked. */
  readonly documents: readonly DocumentDiff[];
  readonly schemaDiffs: readonly DocumentDiff[];
  /** Set if the caller has made the proposal, and therefore cannot approve it. */
  readonly isOwn?: boolean | undefined;
}

export interface ApprovalsInputs {
  readonly client: ConfigClient;
  readonly reader: ScopeReader;
  readonly keys: KeyRing | undefined;
  readonly clock: HostClock;
  readonly proposals: ProposalStore;
  readonly timed: TimedProposals;
  readonly publisher: Publisher;
  readonly remover: Remover;
}

/**
 * The changes that wait for a second identity. An approval releases the stored change, so nothing else can take its place.
 *
 * ```ts
 * const [{ id }] = await store.approvals.list('prod');
 * await store.approvals.approve('prod', id);
 * ```
 */
export class Approvals {
  readonly #in: ApprovalsInputs;

  constructor(inputs: ApprovalsInputs) {
    this.#in = inputs;
  }

  /** Lists the pending and the recently decided approvals, newest first. */
  async list(namespace: string, { signal }: Call = {}): Promise<Approval[]> {
    const all = await this.#in.proposals.list(checkName('namespace', namespace), signal);
    return all.filter(needsApproval).map(({ approval }) => approval);
  }

  /** Lists the pending approvals of all namespaces that `isWanted` accepts, newest first. */
  async pending(isWanted: (namespace: string) => boolean = () => true, { signal }: Call = {}): Promise<Approval[]> {
    const all: Approval[] = [];
    for (const namespace of (await this.#in.proposals.namespaces(signal)).filter(isWanted))
      all.push(...(await this.list(namespace, { signal })).filter(({ status }) => status === 'pending'));
    return all.sort((a, b) => b.createdAtMs - a.createdAtMs);
  }

  /** @throws NotFoundError */
  async get(namespace: string, id: string, call: Call = {}): Promise<ApprovalDetails> {
    const { signal } = call;
    const { proposals, reader } = this.#in;
    const proposal = await this.#find(namespace, id, signal);
    const { approval, identities } = proposal;
    if (approval.decision !== undefined) return { ...approval, documents: [], schemaDiffs: [] };
    const isOwn = (await identitiesOf(this.#in.client, call)).some((identity) => identities.includes(identity));
    if (isTimed(proposal))
      return { ...approval, documents: proposal.timing.documents, schemaDiffs: [], ...(isOwn && { isOwn }) };
    const { base, scope } = approval;
    const change = await proposals.changeOf(approval, signal);
    const { draft } = change;
    const inline = draft && inlineOf(draft);
    const records = [await reader.recordOf(scope, base, signal), { ...EMPTY_RECORD, ...draft }];
    const [before, after] = await Promise.all(
      records.map(async (record) => ({
        documents: await readDocuments(reader, scope, record, { inline, signal }),
        schemas: await Promise.all(
          Object.entries(record.schemas).map(async ([name, ref]) => {
            const content = await reader.content(scope, ref, inline, signal);
            return { name, format: 'json' as const, content, hash: ref.hash };
          }),
        ),
      })),
    );
    const documents = await diffInBackground(scope, before!.documents, after!.documents);
    const schemaDiffs = await diffInBackground(scope, before!.schemas, after!.schemas);
    return {
      ...approval,
      documents,
      schemaDiffs,
      ...(isOwn && { isOwn }),
      ...(await this.#stagesOf(proposal, change, signal)),
    };
  }

  /** Returns the stages that an approval would start now. If it would be refused, there are none, and approving says why. */
  async #stagesOf(
    proposal: Proposal,
    { draft, ...how }: ProposedChange,
    signal: AbortSignal | undefined,
  ): Promise<StagingPlan> {
    const { changes, comment, scope, status } = proposal.approval;
    if (draft === undefined || status !== 'pending') return {};
    const build: DraftBuilder = (current) => this.#draftOn(current, proposal, draft, signal);
    const intent = { ...how, scope, build, touches: changes.map(documentId), comment, signal };
    try {
      const { staging } = await this.#in.publisher.plan({ ...intent, force: true, skipsSchemas: true });
      const { state: _state, warnings: _warnings, ...stages } = staging;
      return stages;
    } catch (error) {
      if (!(error instanceof LiveConfigError)) throw error;
      return {};
    }
  }

  /** Returns the proposed draft, merged with the releases of other keys that were made meanwhile. */
  async #draftOn(
    current: ReleaseRecord,
    { approval, keys }: Proposal,
    draft: Draft,
    signal?: AbortSignal,
  ): Promise<Draft> {
    const { base, scope } = approval;
    const state = await readState(current, { ...this.#in, scope, signal }, { isFile: false, inherited: [] });
    return (await plan({ proposed: { draft, base, keys } }, state, budgetOf(scope))).draft;
  }

  /**
   * Releases the change, after validating it again. A required strategy still applies. A change with a time is scheduled instead.
   * @throws ForbiddenError for the proposer, and for a caller that is not authenticated
   * @throws ConflictError if it is outdated or decided; and as `ConfigStore.publish`
   */
  async approve(namespace: string, id: string, call: Call = {}): Promise<Approval> {
    const { proposals, publisher, remover } = this.#in;
    const { signal } = call;
    const proposal = await this.#pending(namespace, id, signal);
    const { identities, decision } = await this.#decider(call);
    if (identities.some((identity) => proposal.identities.includes(identity))) {
      throw new ForbiddenError(`${decision.by} has proposed ${id}; another identity must approve it`);
    }
    if (isTimed(proposal)) {
      const atMs = proposal.timing.atMs ?? decision.atMs;
      const timing = { ...proposal.timing, status: 'scheduled', atMs } as const;
      const scheduled = { ...decided(proposal, 'approved', decision), timing };
      if (!(await this.#in.timed.update(proposal, scheduled, signal))) throw new ConflictError(timing.checkedRelease);
      return { ...scheduled.approval, atMs };
    }
    const { author, base: expectedRelease, changes, comment, promotedFrom, scope } = proposal.approval;
    const { draft, droppedReverts = [], force, ...how } = await proposals.changeOf(proposal.approval, signal);
    const approved = (release?: number): Proposal =>
      decided(proposal, 'approved', { ...decision, ...(release && { release }) });
    if (draft === undefined) {
      await remover.remove(scope, author, comment, {
        expectedRelease,
        force,
        signal,
        alsoWrite: proposals.deciding(approved()),
      });
      return approved().approval;
    }
    // The approval is read again before each attempt, so that a rejection that came first is reported as such.
    const build = (current: ReleaseRecord): Promise<Draft> =>
      this.#pending(namespace, id, signal).then(() => this.#draftOn(current, proposal, draft, signal));
    const approval = { by: decision.by, writes: (release: number) => proposals.deciding(approved(release)) };
    const options = { ...how, scope, build, force, author, comment, approval, promotedFrom, signal };
    // A proposal with keys conflicts only with a change of those, and `make` checks that.
    const made =
      proposal.keys === undefined
        ? publisher.make({ ...options, touches: changes.map(documentId), expectedRelease })
        : publisher.make({ ...options, touches: [] });
    const { release } = (await made).release;
    // The release has been made, so a revert that has run meanwhile must not fail the call.
    const context = { scope, timed: this.#in.timed, atMs: decision.atMs, signal };
    await Promise.allSettled(droppedReverts.map((each) => dropRevert(each, context)));
    return approved(release).approval;
  }

  /** Rejects a change. The proposer may also withdraw a change this way. @throws NotFoundError | ConflictError | ForbiddenError */
  async reject(namespace: string, id: string, reason: string, call: Call = {}): Promise<Approval> {
    const { client, proposals } = this.#in;
    checkText('reason', reason);
    const proposal = await this.#find(namespace, id, call.signal);
    if (proposal.approval.decision !== undefined) throw notPending(proposal.approval);
    const rejected = decided(proposal, 'rejected', { ...(await this.#decider(call)).decision, reason });
    try {
      const writes = isTimed(proposal) ? this.#cancelling(proposal, rejected) : proposals.deciding(rejected);
      await client.multi(writes, withSignal(call.signal));
      return rejected.approval;
    } catch (error) {
      throw isRace(error) ? notPending((await this.#find(namespace, id, call.signal)).approval) : error;
    }
  }

  #cancelling(proposal: TimedProposal, { approval }: Proposal): MultiOperation[] {
    const { atMs, by, reason } = approval.decision!;
    const rejected = { ...proposal, approval };
    const after = isWaiting(proposal.timing) ? ended(rejected, 'cancelled', { atMs, by, reason }) : rejected;
    return this.#in.timed.updating(proposal, after);
  }

  async #find(namespace: string, id: string, signal: AbortSignal | undefined): Promise<Proposal> {
    const proposal = await this.#in.proposals.get(checkName('namespace', namespace), checkName('id', id), signal);
    if (!needsApproval(proposal)) throw new NotFoundError(`approval ${id} in namespace ${namespace}`);
    return proposal;
  }

  async #pending(namespace: string, id: string, signal: AbortSignal | undefined): Promise<Proposal> {
    const proposal = await this.#find(namespace, id, signal);
    if (proposal.approval.status !== 'pending') throw notPending(proposal.approval);
    return proposal;
  }

  async #decider(call: Call): Promise<{ identities: string[]; decision: Decision }> {
    const identities = await identitiesOf(this.#in.client, call);
    if (identities.length === 0) throw new ForbiddenError('deciding on an approval requires an authenticated caller');
    return { identities, decision: { by: identities.join(' '), atMs: this.#in.clock.wallClockMs() } };
  }
}

const needsApproval = ({ timing }: Proposal): boolean => timing === undefined || timing.needsApproval === true;

const decided = (proposal: Proposal, status: 'approved' | 'rejected', decision: Decision): Proposal => ({
  ...proposal,
  approval: { ...proposal.approval, status, decision },
});

function notPending({ base, decision, id, status }: Approval): ConflictError {
  const why =
    decision === undefined
      ? `: a change since release ${base} conflicts with it, or its source no longer asks for it; propose the change again`
      : ` by ${decision.by}`;
  return Object.assign(new ConflictError(base), { message: `approval ${id} is ${status}${why}` });
}
