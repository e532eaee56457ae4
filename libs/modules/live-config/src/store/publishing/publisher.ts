/**
 * A release may change several documents, and its publisher may crash or race with another, yet a subscriber must never see half of it.
 * Contents are therefore stored by their hash and never changed, and one transaction switches the scope's `current` znode to the new
 * release. That transaction is conditional on what the publisher has read, so a release takes effect only on top of the state against
 * which it was validated. A publisher that loses a race builds its draft again, or reports a conflict. One that crashes leaves only
 * unreferenced content, which is collected after an hour.
 *
 * This file applies the namespace's policy and runs the steps. `release-changes.ts` asks `plan/plan.ts` what a change means,
 * `release-check.ts` validates the result, `plan/staging.ts` decides on a rollout, and `release-writer.ts` writes and retries.
 */
import type { MultiOperation } from '@corral/client';
import type { Logger } from '@corral/primitives';
import type { Draft, DraftBuilder } from '../../plan/draft.js';
import { checkWatchMs, type NamespacePolicy, NO_POLICY, rolloutUnder } from '../../plan/policy.js';
import type { Rights } from '../../plan/rights.js';
import { AT_ONCE, planStaging, type Staging } from '../../plan/staging.js';
import { CONTROLLER } from '../../plan/supplies.js';
import { describeRecord, type ReleaseRecord } from '../../records/record.js';
import { judgingOf } from '../../records/release-watch.js';
import { checkRolloutSpec } from '../../records/rollout-spec.js';
import type { DroppedRevert } from '../../records/scheduled-change.js';
import type { ReleaseResult, ReleaseSource, RollbackOptions } from '../../records/types.js';
import { type Group, groupsOf } from '../../rollout/groups.js';
import { listed } from '../../rollout/rollout-evidence.js';
import { budgetOf, type TimeBudget } from '../../values/background/run-in-background.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { ApprovalRequiredError, ForbiddenError, InvalidInputError, ValidationError } from '../../values/errors.js';
import { limits } from '../../values/limits.js';
import { checkText, describeScope, type Scope } from '../../values/names.js';
import { unlessDenied } from '../../znodes/client-port.js';
import { type AudienceSources, readAudience } from '../../znodes/read-audience.js';
import { previousRelease } from '../../znodes/withdrawals.js';
import type { Collector } from '../maintenance/collector.js';
import { checkIsMeant } from '../planning/mistyped-scope.js';
import type { PolicyStore } from '../policy/policy-store.js';
import type { ProposalStore } from '../policy/proposal-store.js';
import { checkRights } from '../policy/rights-check.js';
import { checkRelease } from '../reading/release-history.js';
import { checkReferences } from '../references/reference-check.js';
import type { Preflight } from '../subscribers/preflight.js';
import { checkWait, type Subscribers } from '../subscribers/subscribers.js';
import { checkKeepsFlagsInUse } from './flags-in-use.js';
import type { Precondition } from './precondition.js';
import type { CheckCall, ReleaseCheck } from './release-check.js';
import type { Commit } from './commit.js';
import type { CheckedRelease, ReleaseWriter } from './release-writer.js';

/** The publisher runs the collector once in this many releases, so that a scope stays bounded even where no controller runs. */
const COLLECT_EVERY = 20;
/** A list of proposals reads the warnings of each. */
const PROPOSAL_WARNINGS_MAX = 20;
const REJECTIONS_MAX = 3;
/** The field of the error that no replica has answered the preflight. */
export const UNANSWERED = 'release';
/** A schema that declares no keys, as one of zod 3, tells only by its error that `12345` or `true` was meant as a string. */
const WANTS_STRING = /expected string,? (?:but )?received (?:number|boolean|\d|true|false)/iu;

export interface PublisherInputs extends AudienceSources {
  readonly policies: PolicyStore;
  readonly writer: ReleaseWriter;
  readonly check: ReleaseCheck;
  readonly collector: Collector;
  readonly subscribers: Subscribers;
  readonly proposals: ProposalStore;
  readonly preflight: Preflight;
  /** The default author of releases. */
  readonly author: string;
  /** The gates that exist, if they are known. */
  readonly gates: readonly string[] | undefined;
  readonly logger: Logger;
  readonly keys: KeyRing | undefined;
  readonly rights?: Rights | undefined;
}

/** A valid release that has not been written yet. */
export interface PlannedRelease extends Pick<CheckedRelease, 'base' | 'draft' | 'record'> {
  readonly policy: NamespacePolicy;
  readonly staging: Staging;
  readonly warnings: readonly string[];
}

/** What a proposal does to the scheduled changes if it is approved. */
export interface Displaced {
  readonly warnings: readonly string[];
  readonly reverts: readonly DroppedRevert[];
}

/** A release that somebody asks for. */
export interface Intent extends RollbackOptions {
  readonly scope: Scope;
  readonly build: DraftBuilder;
  /** The documents that it replaces whole. If another release changes one of them meanwhile, that is a conflict. */
  readonly touches: readonly string[];
  /** The documents that come from `.env` files which may refer to their variables. */
  readonly withVariables?: readonly string[];
  readonly comment: string;
  /** The release that a rollback repeats. */
  readonly repeats?: ReleaseRecord | undefined;
  /** The remaining time for parsing and validation. */
  readonly budget?: TimeBudget;
  /** Set for one half of a change that is only planned, and for the last resort of an emergency. */
  readonly skipsSchemas?: boolean | undefined;
  readonly source?: ReleaseSource | undefined;
  readonly promotedFrom?: string | undefined;
  /** Exempts the release from the policy of the namespace. */
  readonly isEmergency?: boolean;
  /** Is called if the change becomes a proposal. */
  readonly displaces?: (planned: PlannedRelease) => Promise<Displaced>;
  /** The identity that has approved the release, and the writes that record the approval. */
  readonly approval?: { readonly by: string; readonly writes: (release: number) => readonly MultiOperation[] };
  /** Set for a change with a time, whose approval has been checked. `writes` record in its proposals that the release was made. */
  readonly timed?: {
    readonly id?: string;
    readonly approvedBy?: string | undefined;
    readonly writes: (release: number) => readonly MultiOperation[];
  };
}

/** A commit, with a function that returns what its last attempt has found. */
interface Prepared {
  readonly commit: Commit;
  readonly policy: NamespacePolicy;
  readonly findings: () => Pick<PlannedRelease, 'staging' | 'warnings'> & Pick<ReleaseResult, 'kept'>;
}

/** Runs the steps that every release goes through: it checks the options, commits the release, and waits for the subscribers. */
export class Publisher {
  readonly #in: PublisherInputs;

  constructor(inputs: PublisherInputs) {
    this.#in = inputs;
  }

  /** Returns what `make` would commit now. @throws as `ConfigStore.publish` */
  async plan(intent: Intent): Promise<PlannedRelease> {
    const { commit, findings, policy } = await this.#prepare(intent);
    return { ...(await this.#in.writer.plan(commit)), policy, ...findings() };
  }

  /** @throws as `ConfigStore.publish` */
  async make(intent: Intent): Promise<ReleaseResult> {
    const { approval, scope, signal, timed } = intent;
    const wait = intent.wait && checkWait(intent.wait);
    const prepared = await this.#prepare(intent);
    const { policy } = prepared;
    let { commit } = prepared;
    if (policy.requireApproval && (approval ?? timed) === undefined) {
      const checked = await this.#in.writer.plan(commit);
      const planned = { ...checked, policy, ...prepared.findings() };
      if (!(await this.#in.writer.isUnchanged(commit, checked))) return this.#propose(planned, intent);
      commit = { ...commit, mustBeUnchanged: true };
    }
    const { record, unchanged } = await this.#in.writer.commit(commit);
    // An approval carries out an earlier run of its source, so it says nothing about what the source asks for now.
    const source = unchanged === undefined ? record.file : unchanged.supply?.file;
    if (source && (approval ?? timed?.id) === undefined) await this.#in.proposals.outdateFrom(source, scope, signal);
    const {
      kept = [],
      staging,
      warnings = [],
    } = unchanged ? { ...unchanged.findings, staging: AT_ONCE } : prepared.findings();
    const { groups, strategySkipped } = staging;
    if (unchanged === undefined && record.release % COLLECT_EVERY === 0) await this.#collect(scope, signal);
    const failedRelease = unchanged?.findings?.failedRelease;
    const question = wait && { ...wait, isRepetition: unchanged !== undefined };
    return {
      release: describeRecord(record),
      ...(unchanged && { isUnchanged: true }),
      ...(failedRelease && { failedRelease }),
      ...(strategySkipped && { strategySkipped }),
      ...(groups && { groups }),
      ...(kept.length > 0 && { kept }),
      ...(warnings.length > 0 && { warnings }),
      ...(question && {
        acknowledgement: await this.#in.subscribers.waitFor(scope, failedRelease ?? record.release, question, signal),
      }),
    };
  }

  /** Commits releases of several scopes at once. Their policies must require neither approval nor stages. @throws as `make` */
  async makeTogether(intents: readonly Intent[], readOthers: () => Promise<Precondition[]>): Promise<ReleaseRecord[]> {
    const prepared = await Promise.all(intents.map((intent) => this.#prepare(intent)));
    for (const { commit, policy } of prepared) {
      if (!policy.requireApproval && policy.requiredStrategy === undefined) continue;
      const rule = policy.requireApproval ? 'approval' : `the strategy ${policy.requiredStrategy}`;
      throw new ForbiddenError(
        `the policy of the namespace ${commit.scope.namespace} requires ${rule}, so a change cannot span several applications; change one at a time`,
      );
    }
    return this.#in.writer.commitTogether(
      prepared.map(({ commit }) => commit),
      readOthers,
    );
  }

  async #prepare(intent: Intent): Promise<Prepared> {
    const { approval, expectedRelease, force = false, isEmergency = false, promotedFrom, repeats, source } = intent;
    const { scope, signal, timed, budget = budgetOf(scope) } = intent;
    const approvedBy = approval?.by ?? timed?.approvedBy;
    if (expectedRelease !== undefined) checkRelease('expectedRelease', expectedRelease);
    const author = checkText('author', intent.author ?? this.#in.author);
    const comment = checkText('comment', intent.comment);
    const origin = {
      ...(source && { source: checkSource(source) }),
      ...(promotedFrom && { promotedFrom: checkText('promotedFrom', promotedFrom) }),
      ...(approvedBy && { approvedBy }),
      ...(timed?.id && { scheduled: timed.id }),
      ...(isEmergency && { emergency: true as const }),
      ...(force && { isForced: true as const }),
    };
    const policy = isEmergency ? NO_POLICY : await this.#in.policies.read(scope.namespace, signal);
    const isStaged = rolloutUnder(policy, intent) !== undefined;
    if (intent.rollout !== undefined) checkRolloutSpec(intent.rollout, this.#in.gates);
    if (intent.watchMs !== undefined) checkWatchMs(intent.watchMs);
    // The policy does not watch a rollback, because undoing that would bring the bad release back.
    const requiredMs = repeats === undefined ? policy.watchMs : undefined;
    const judging = judgingOf({ ...intent, watchMs: Math.max(intent.watchMs ?? 0, requiredMs ?? 0) || undefined });
    let found: ReturnType<Prepared['findings']>;
    let hasReplicas: boolean | undefined;
    const judge: Commit['judge'] = async (record, draft) => {
      const call: CheckCall = { signal, budget, warnings: new Set(draft.findings?.warnings) };
      const judged = { ...record, schemas: draft.judgedBy ?? record.schemas };
      const context = { ...this.#in, scope, signal, force, withVariables: intent.withVariables };
      await checkRights(record, draft, this.#in.rights, context);
      // No program can run a reference without a value, so even an emergency must leave none. Half of a change is judged by its plan.
      const isHalf = intent.skipsSchemas === true && !isEmergency;
      const references = isHalf ? undefined : await checkReferences(draft, context);
      const preconditions = [
        ...(references?.preconditions ?? []),
        ...(intent.skipsSchemas === true ? [] : await this.#in.check.check(scope, judged, draft, call)),
      ];
      // The routes of a feature that is switched off may refuse requests, which must not fail its canaries.
      const gating = { ...intent, ...judging, ...(draft.narrowsFlags && { allowRefusals: true }) };
      const staging = isStaged ? await this.#stage(policy, gating, record) : AT_ONCE;
      // A rollback is the way out of an incident, so nothing may hold it up. A retry does not ask the replicas again.
      const mayFail = !force && (repeats ?? draft.rollbackOf) === undefined && record.changes.length > 0;
      if (mayFail && draft.revertOf === undefined) await checkKeepsFlagsInUse(record, draft, context);
      if (mayFail) hasReplicas ??= await this.#checkAudience(intent, record, draft);
      found = { staging, warnings: [...call.warnings, ...staging.warnings], kept: draft.findings?.kept };
      const isOnTrial = author === CONTROLLER || (mayFail && hasReplicas === true && record.parent > 0);
      return { preconditions, rollout: staging.state, isOnTrial, usesReferences: references?.usesReferences };
    };
    const { build: make, fence, touches } = intent;
    const commit = { scope, author, comment, expectedRelease, fence, make, repeats, touches, judge, judging, origin };
    return {
      commit: { ...commit, alsoWrite: (approval ?? timed)?.writes, isSynced: !isEmergency, signal },
      policy,
      findings: () => found,
    };
  }

  /** Refuses a release that would reach nobody, or that a running replica would or might reject. Returns whether any replica runs. */
  async #checkAudience(
    { isEmergency, scope, signal, source }: Intent,
    record: ReleaseRecord,
    draft: Draft,
  ): Promise<boolean> {
    const { preflight, reader } = this.#in;
    const candidate = { scope, release: record.release, draft };
    const asking = preflight.ask(candidate, { awaitsSessions: isEmergency !== true, precedesRelease: true }, signal);
    const { report, silentApplications = [] } = (await asking.catch(unlessDenied)) ?? {};
    const { accepted = [], rejected = [], unknown = [] } = report ?? {};
    if (rejected.length > 0) {
      const issues = rejected.slice(0, REJECTIONS_MAX).map(({ error, instanceId }) => {
        return { document: '*', path: '', message: `${instanceId} would reject ${error}`, profiles: [] };
      });
      const remedy = rejected.some(({ error }) => WANTS_STRING.test(error))
        ? 'pass --type string, or quote the value in a file'
        : 'correct it, or release it with --force';
      throw new ValidationError(issues, remedy);
    }
    // One frozen replica must not hold a release up, but if all are silent, as under load, nothing has validated it.
    if (silentApplications.length > 0 && isEmergency !== true) {
      const cause = `no replica of ${listed(silentApplications)} has answered the preflight`;
      // A lost host stays present for most of a minute, and a policy may reserve emergencies for admins.
      const remedy = 'try again in a minute, or release it now with --force or --emergency REASON';
      throw new InvalidInputError(UNANSWERED, `was refused: ${cause}; ${remedy}`);
    }
    const hasReplicas = accepted.length + unknown.length > 0;
    // The plan of a folder checks the names itself, because it knows which applications belong together.
    if (!hasReplicas && record.parent === 0 && source === undefined) await checkIsMeant(scope, reader, [], signal);
    return hasReplicas;
  }

  /** Reads the present subscribers, in the groups that a release with these changes has. */
  async readGroups(scope: Scope, { changes }: ReleaseRecord, signal: AbortSignal | undefined): Promise<Group[]> {
    const fleet = await this.#in.subscribers.fleet(scope, signal);
    return groupsOf(fleet, await readAudience(this.#in, { scope, fleet, changes }, signal));
  }

  /** Reads what `planStaging` must know about a release. */
  async #stage(policy: NamespacePolicy, options: Intent, record: ReleaseRecord): Promise<Staging> {
    const { repeats, scope, signal, touches } = options;
    const { parent: base, release, rollbackOf, source } = record;
    const { gates, reader } = this.#in;
    const kind = {
      changesDocuments: touches.length + record.changes.length > 0 || repeats !== undefined,
      goesBack: rollbackOf !== undefined && rollbackOf === (await previousRelease(reader, scope, signal)),
      isFromFolder: source !== undefined,
    };
    const groups = await this.readGroups(scope, record, signal);
    const rollout = options.rollout && checkRolloutSpec(options.rollout);
    const staging = planStaging({ ...options, ...kind, rollout, scope, release, base }, policy, groups);
    if (staging.stages !== undefined) checkRolloutSpec({ stages: staging.stages }, gates);
    return staging;
  }

  /** Stores a change that could be released now as a proposal. @throws ApprovalRequiredError */
  async #propose(planned: PlannedRelease, options: Intent): Promise<never> {
    const { base, record } = planned;
    const { findings: _findings, ...draft } = planned.draft;
    const { author, changes, comment, createdAtMs } = record;
    const schemas = changedSchemas(planned);
    const displaced = await options.displaces?.(planned);
    const warnings = [...(displaced?.warnings ?? []), ...planned.warnings].slice(0, PROPOSAL_WARNINGS_MAX);
    const summary = {
      scope: options.scope,
      kind: 'release',
      base: base.release,
      author,
      comment,
      createdAtMs,
      changes,
      schemas,
      ...(options.promotedFrom && { promotedFrom: options.promotedFrom }),
      ...(warnings.length > 0 && { warnings }),
    } as const;
    const { force, rollout, source, strategy } = options;
    const droppedReverts = displaced?.reverts.length ? displaced.reverts : undefined;
    const change = { draft, droppedReverts, force, rollout, source, strategy, ...judgingOf(options) };
    // A folder, a rollback and a schema stand for a whole state, which must not be merged with another.
    const isMergeable = (source ?? draft.rollbackOf) === undefined && schemas.length === 0;
    try {
      return await this.#in.proposals.propose(summary, change, options, isMergeable ? base : undefined);
    } catch (error) {
      if (error instanceof ApprovalRequiredError && draft.supply !== undefined)
        await this.#in.proposals.outdateFrom(draft.supply.file, options.scope, options.signal, error.approval);
      throw error;
    }
  }

  /** Runs the collector. An error is only logged, because the release has already been made. */
  async #collect(scope: Scope, signal: AbortSignal | undefined): Promise<void> {
    try {
      await this.#in.collector.collect(scope, signal);
    } catch (error) {
      const fields = { scope: describeScope(scope), error: String(error) };
      this.#in.logger('warn', 'failed to collect old releases', fields);
    }
  }
}

const changedSchemas = ({ base, draft }: PlannedRelease): string[] =>
  Object.keys({ ...base.schemas, ...draft.schemas }).filter(
    (name) => base.schemas[name]?.hash !== draft.schemas[name]?.hash,
  );

const checkSource = ({ commit, plan }: ReleaseSource): ReleaseSource => ({
  plan: checkText('source.plan', plan, limits.nameLengthMax),
  ...(commit !== undefined && { commit: checkText('source.commit', commit, limits.nameLengthMax) }),
});
