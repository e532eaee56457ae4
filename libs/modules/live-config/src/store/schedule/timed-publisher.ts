/**
 * A change can have a time at which it begins, and a duration after which its keys get their earlier values back. Both are proposals.
 *
 * A proposal for later stores the request, not its result, so it is planned again when it is due. It can therefore set a key back to its
 * present value, after another scheduled change. The revert that ends a temporary change is stored in the transaction of its release, so
 * no crash can leave that release without its end.
 *
 * This file makes these releases. `timed-proposals.ts` stores the proposals, `timed-keys.ts` finds conflicts, and
 * `controller/scheduler.ts` decides what is due.
 */
import type { MultiOperation } from '@corral/client';
import type { DraftBuilder } from '../../plan/draft.js';
import { plan } from '../../plan/plan.js';
import { resolveRevert } from '../../plan/undo.js';
import { type Timing, utcText } from '../../records/scheduled-change.js';
import type { PublishOptions, ReleaseRequest, ReleaseResult } from '../../records/types.js';
import { budgetOf } from '../../values/background/run-in-background.js';
import { checkWhole } from '../../values/check-value.js';
import {
  ApprovalRequiredError,
  ConflictError,
  ForbiddenError,
  InvalidInputError,
  RolloutActiveError,
} from '../../values/errors.js';
import type { KeyEdit } from '../../values/keys/types.js';
import { describeScope, type Scope, type DocumentKeyName } from '../../values/names.js';
import { diffOfPlanned } from '../planning/release-plan.js';
import { planContextOf, type ReadContext, readState } from '../planning/stored-scope.js';
import { CALLER, identitiesOf, type OnBehalfOf } from '../policy/identity.js';
import type { Intent, PlannedRelease, Publisher } from '../publishing/publisher.js';
import { intentOf } from '../publishing/release-changes.js';
import type { StoreParts } from '../store-parts.js';
import { joinSteps, readStepsBack } from './flag-settings.js';
import {
  changedKeysOf,
  findConflict,
  holderOf,
  isAmong,
  keysToWaitWith,
  nameOf,
  settingsOfSteps,
  statedBy,
  withRequestedKeys,
} from './timed-keys.js';
import { limits } from '../../values/limits.js';
import { describeTimed, ended, type TimedProposal } from './timed-proposals.js';

const DURATION_MS_MIN = 1000;
/** The clock of the caller may be behind, and a person needs a moment to confirm. */
const PAST_MS_MAX = 60_000;
/** How often a temporary change is planned again after a release of other keys. */
const ATTEMPTS_MAX = 5;

/** The revert that ends a temporary change, and the writes that store it. */
interface End {
  readonly proposalFor: (release: number) => TimedProposal;
  readonly writesFor: (release: number) => MultiOperation[];
}

export class TimedPublisher {
  readonly #in: StoreParts;
  readonly #publisher: Publisher;

  constructor(parts: StoreParts, publisher: Publisher) {
    this.#in = parts;
    this.#publisher = publisher;
  }

  /** Validates a change against the present state, and stores it for `atMs`. @throws as `ConfigStore.publish` */
  async storeForLater(request: ReleaseRequest, atMs: number, signal: AbortSignal | undefined): Promise<TimedProposal> {
    const nowMs = this.#in.clock.wallClockMs();
    checkWhole('atMs', atMs, 0, nowMs + limits.aheadMsMax);
    if (atMs < nowMs - PAST_MS_MAX) throw new InvalidInputError('the time', `${utcText(atMs)} has passed`);
    if ((request.emergency ?? request.fence) !== undefined)
      throw new InvalidInputError('a change for later', 'can have neither an emergency nor a fence');
    checkMayHaveTime(request);
    const intent = intentOf(request, { signal }, this.#in);
    return this.#store(request, intent, await this.#publisher.plan(intent), atMs);
  }

  /** Releases a change now, and reverts it after `request.forMs`. @throws as `ConfigStore.publish` */
  async releaseTemporarily(request: ReleaseRequest, options: PublishOptions): Promise<ReleaseResult> {
    checkMayHaveTime(request);
    for (let attempt = 1; ; attempt += 1) {
      const intent = intentOf(request, options, this.#in);
      const planned = await this.#planWithoutReplicas(intent);
      if (planned.policy.requireApproval) {
        const { approval } = await this.#store(request, intent, await this.#publisher.plan(intent), undefined);
        throw new ApprovalRequiredError(approval.id, describeScope(intent.scope), planned.warnings);
      }
      const identities = await identitiesOf(this.#in.client, intent);
      const end = await this.#endOf(request, planned, intent, this.#in.clock.wallClockMs(), identities);
      try {
        const timed = { writes: end.writesFor };
        const result = await this.#publisher.make({ ...intent, expectedRelease: planned.base.release, timed });
        return { ...result, end: describeTimed(end.proposalFor(result.release.release)) };
      } catch (error) {
        const wasOvertaken = error instanceof ConflictError && !(error instanceof RolloutActiveError);
        // A whole document would replace what the other release has changed.
        const fitsAnyRelease = request.expectedRelease === undefined && intent.touches.length === 0;
        if (!wasOvertaken || !fitsAnyRelease || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  }

  /** Releases a proposal that is due, if `expectedRelease` is still current. @throws as `ConfigStore.publish` */
  async releaseDue(due: TimedProposal, expectedRelease: number, signal: AbortSignal): Promise<ReleaseResult> {
    const { approval, identities, timing } = due;
    const { author, comment, decision, id, scope } = approval;
    const closing = (release: number): MultiOperation[] =>
      this.#in.timed.updating(due, ended(due, 'released', { atMs: this.#in.clock.wallClockMs(), release }));
    const timed = { id, approvedBy: decision?.by, writes: closing };
    // The revert is part of the change that was allowed, so it needs no approval of its own.
    if (timing.reverts !== undefined) {
      const build = this.#reverting(timing.reverts, timing, this.#contextOf({ scope, signal }));
      return this.#publisher.make({ scope, build, touches: [], author, comment, expectedRelease, signal, timed });
    }
    const stored = await this.#in.timed.requestOf(due, signal);
    const request = { ...stored, scope, author, expectedRelease, forMs: timing.forMs };
    const intent = intentOf(request, { signal }, this.#in);
    const planned = await this.#planWithoutReplicas(intent);
    if (planned.policy.requireApproval && decision === undefined)
      throw new ForbiddenError(`the namespace ${scope.namespace} now requires approval; propose the change again`);
    const end =
      timing.forMs === undefined ? undefined : await this.#endOf(request, planned, intent, timing.atMs!, identities);
    const writes = (release: number): MultiOperation[] => [...closing(release), ...(end?.writesFor(release) ?? [])];
    return this.#publisher.make({ ...intent, timed: { ...timed, writes } });
  }

  /** The release that follows asks the replicas, so its plan need not. */
  #planWithoutReplicas(intent: Intent): Promise<PlannedRelease> {
    return this.#publisher.plan({ ...intent, force: true });
  }

  #reverting(releases: readonly number[], { stepsBack }: Timing, context: ReadContext): DraftBuilder {
    const alsoReverts = releases.length > 1 ? releases.slice(0, -1) : undefined;
    return async (base) => {
      const state = await readState(base, context, { isFile: false });
      const change = await resolveRevert(releases, state).then(
        (changes) => ({ changes }),
        async (error: unknown) => {
          // A flag keeps what somebody has changed in its other settings meanwhile.
          if (!(error instanceof InvalidInputError) || stepsBack === undefined) throw error;
          return { changes: [], edits: await joinSteps(stepsBack, state.lookUp) };
        },
      );
      const { draft } = await plan({ ...change, force: true }, state, budgetOf(context.scope));
      return { ...draft, revertOf: releases.at(-1), alsoReverts };
    };
  }

  async #store(
    { author: _author, expectedRelease: _expected, forMs, scope: _scope, ...request }: ReleaseRequest,
    intent: Intent,
    planned: PlannedRelease,
    atMs: number | undefined,
  ): Promise<TimedProposal> {
    const { client, rights, timed } = this.#in;
    const { scope, signal } = intent;
    const identities = await identitiesOf(client, intent);
    const needsApproval = planned.policy.requireApproval;
    if (needsApproval && identities.length === 0)
      throw new ForbiddenError(
        `namespace ${scope.namespace} requires approval, which requires an authenticated caller`,
      );
    if (identities.length > 0 && (rights === undefined || (intent as OnBehalfOf)[CALLER] === undefined))
      throw new ForbiddenError(
        'a platform cannot check the rights of a direct connection when the change is due; send it to a platform, with --url and a token',
      );
    const context = this.#contextOf(intent);
    const timing: Timing = {
      status: needsApproval ? 'pending' : 'scheduled',
      atMs,
      forMs,
      keys: keysToWaitWith(await changedKeysOf(planned, context), request),
      documents: await diffOfPlanned(planned, context, rights),
      caller: identities.length === 0 ? undefined : { name: rights!.name, login: rights!.login },
      needsApproval: needsApproval || undefined,
      file: planned.draft.supply?.file,
      checkedRelease: planned.base.release,
    };
    const proposal = this.#proposalOf(timed.newId(), planned, scope, identities, timing);
    await timed.makeRoom(scope.namespace, signal);
    if (!(await timed.write(timed.creating(proposal, request), signal))) throw new ConflictError(planned.base.release);
    return proposal;
  }

  /** Plans the revert of a temporary change. It takes over the pending reverts of its keys, so that the values from before all of them return. */
  async #endOf(
    request: ReleaseRequest,
    planned: PlannedRelease,
    intent: Intent,
    beginsAtMs: number,
    identities: readonly string[],
  ): Promise<End> {
    const { clock, timed } = this.#in;
    const { scope, signal } = intent;
    const context = this.#contextOf(intent);
    const { changes, edits = [], revert } = request;
    const hasOnlySteps = changes.length === 0 && revert === undefined && edits.every(({ flag }) => flag !== undefined);
    const ownStepsBack = hasOnlySteps ? await readStepsBack(edits, planContextOf(context).lookUp) : undefined;
    const changed = ownStepsBack ? settingsOfSteps(ownStepsBack) : await changedKeysOf(planned, context);
    const requested = hasOnlySteps ? [...changed, ...statedBy(edits)] : withRequestedKeys(changed, request);
    const earlier = await this.#findRevertsOf(requested, planned.base.release, context);
    if (changed.length + earlier.length === 0)
      throw new InvalidInputError(
        'a temporary change',
        `must change a value, but ${describeScope(scope)} has these values already; schedule the values that it should have afterwards`,
      );
    await timed.makeRoom(scope.namespace, signal);
    const id = timed.newId();
    const inherited = earlier.flatMap(({ timing }) => timing.keys).filter((key) => !isAmong(key, changed));
    const proposalFor = (release: number): TimedProposal => {
      const all = [...earlier.flatMap(({ timing }) => timing.reverts!), ...(changed.length > 0 ? [release] : [])];
      const reverts = [...new Set(all)].sort((a, b) => a - b);
      const timing: Timing = {
        status: 'scheduled',
        atMs: beginsAtMs + request.forMs!,
        reverts,
        keys: [...changed, ...inherited],
        stepsBack: ownStepsBack && joinStepsBack(earlier, ownStepsBack),
        documents: [],
        checkedRelease: release,
      };
      const record = { ...planned.record, comment: `the time of release ${reverts.at(-1)} is over` };
      return this.#proposalOf(id, { ...planned, record, warnings: [] }, scope, identities, timing);
    };
    const outcome = { atMs: clock.wallClockMs(), reason: `the revert ${id} has taken over its keys` };
    const replacing = earlier.flatMap((each) => timed.updating(each, ended(each, 'replaced', outcome)));
    return { proposalFor, writesFor: (release) => [...replacing, ...timed.creating(proposalFor(release))] };
  }

  /** Returns the pending reverts of these keys. @throws InvalidInputError if one has other keys too, whose time must not change unasked */
  async #findRevertsOf(
    keys: readonly DocumentKeyName[],
    current: number,
    context: ReadContext,
  ): Promise<TimedProposal[]> {
    const found: TimedProposal[] = [];
    for (const each of await this.#in.timed.waitingIn(context.scope, context.signal)) {
      const { atMs, keys: own, reverts } = each.timing;
      // Two settings of a flag end apart, but the flag as a whole has a key in common with each of them.
      const isShared = own.some(
        (key) => isAmong(key, [...keys, ...keys.map(holderOf)]) || isAmong(holderOf(key), keys),
      );
      if (reverts === undefined || !isShared) continue;
      if ((await findConflict(each.timing, current, context)) !== undefined) continue;
      const other = own.find((key) => !isAmong(holderOf(key), keys.map(holderOf)));
      if (other !== undefined)
        throw new InvalidInputError(
          'a temporary change',
          `shares a key with release ${reverts.at(-1)}, which ends at ${utcText(atMs!)} and also has ${nameOf(other)}; set that key too, or revert that release first`,
        );
      found.push(each);
    }
    return found;
  }

  #proposalOf(
    id: string,
    { base, record, warnings }: PlannedRelease,
    scope: Scope,
    identities: readonly string[],
    timing: Timing,
  ): TimedProposal {
    const { author, changes, comment, createdAtMs, promotedFrom } = record;
    const status = timing.status === 'pending' ? 'pending' : 'approved';
    const origin = { author, comment, createdAtMs, promotedFrom, ...(warnings.length > 0 && { warnings }) };
    const approval = {
      id,
      scope,
      kind: 'release',
      status,
      base: base.release,
      changes,
      schemas: [],
      ...origin,
    } as const;
    return { approval, identities, timing, version: 0 };
  }

  #contextOf({ scope, signal }: Pick<Intent, 'scope' | 'signal'>): ReadContext {
    return { scope, keys: this.#in.keys, reader: this.#in.reader, signal };
  }
}

/** A setting gets its value from before the first temporary change. The result is `undefined` if one of them has replaced a whole key. */
function joinStepsBack(earlier: readonly TimedProposal[], own: readonly KeyEdit[]): KeyEdit[] | undefined {
  if (earlier.some(({ timing }) => timing.stepsBack === undefined)) return undefined;
  const known = earlier.flatMap(({ timing }) => timing.stepsBack!);
  const settings = settingsOfSteps(known);
  return [...known, ...own.filter((step) => !isAmong(settingsOfSteps([step])[0]!, settings))];
}

/** A folder and a schema stand for a whole state, which a revert of keys cannot restore. @throws InvalidInputError */
function checkMayHaveTime({ forMs, schemas = {}, source }: ReleaseRequest): void {
  if (forMs !== undefined) checkWhole('forMs', forMs, DURATION_MS_MIN, limits.aheadMsMax);
  if (source !== undefined || Object.keys(schemas).length > 0)
    throw new InvalidInputError('a change with a time', 'can have keys, documents or a file, but no folder or schema');
}
