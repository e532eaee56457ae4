import { isDeepStrictEqual } from 'node:util';
import { copyVariablesForOldSubscribers, mayHaveVariables } from '../../plan/copied-variables.js';
import { checkChanges, type DraftBuilder } from '../../plan/draft.js';
import { checkImpliedProfilesArrive } from '../../plan/implied-profiles.js';
import { type ChangePlan, plan } from '../../plan/plan.js';
import { checkEdits } from '../../plan/resolve-edits.js';
import { isBlindIn, type Rights } from '../../plan/rights.js';
import { comesFromSource } from '../../plan/sources.js';
import type { Ack } from '../../records/ack.js';
import { checkRolloutSpec } from '../../records/rollout-spec.js';
import type { MergeOptions, PublishOptions, ReleaseRequest } from '../../records/types.js';
import { budgetOf } from '../../values/background/run-in-background.js';
import { checkOptionNames, checkWhole } from '../../values/check-value.js';
import { ConflictError, InvalidInputError } from '../../values/errors.js';
import { describeFlagStep } from '../../values/flags/describe.js';
import type { KeyEdit } from '../../values/keys/types.js';
import { limits } from '../../values/limits.js';
import { checkScope, checkText, documentId } from '../../values/names.js';
import { skipUnreadable } from '../planning/application-warnings.js';
import { type ReadContext, readState } from '../planning/stored-scope.js';
import { PUBLISH_OPTIONS, RELEASE_REQUEST } from '../store-options.js';
import type { Subscribers } from '../subscribers/subscribers.js';
import type { Intent } from './publisher.js';

/** A step may add hundreds of tenants, and a comment is one line. */
const STEP_LENGTH_MAX = 200;

/** What a request needs to read the state of its scope. */
export interface StateSources extends Pick<ReadContext, 'keys' | 'reader'> {
  readonly subscribers: Subscribers;
  readonly rights?: Rights | undefined;
}

/** Checks a request, and returns the release that it asks for. @throws InvalidInputError | TooLargeError */
export function intentOf(request: ReleaseRequest, options: PublishOptions, sources: StateSources): Intent {
  checkOptionNames(request, RELEASE_REQUEST);
  checkOptionNames(options, PUBLISH_OPTIONS);
  const { changes, comment = '', expectedRelease, file, revert, rollout, schemas = {}, source } = request;
  const { keys, reader, subscribers } = sources;
  const { signal } = options;
  const scope = checkScope(request.scope);
  // The options are validated before any document is parsed, in the same order as at a platform.
  if (rollout !== undefined) checkRolloutSpec(rollout);
  if (expectedRelease !== undefined) checkWhole('expectedRelease', expectedRelease, 0, limits.releaseMax);
  if (file !== undefined) checkText('file', file, limits.hostLengthMax);
  const edits = checkEdits(request.edits ?? []);
  checkMergeOptions(request);
  const hasChange =
    checkChanges(changes).length + edits.length + Object.keys(schemas).length > 0 || source !== undefined;
  if (revert !== undefined) checkWhole('revert', revert, 1, limits.releaseMax);
  if (revert !== undefined && hasChange)
    throw new InvalidInputError('revert', 'cannot be combined with another change');
  if (revert === undefined && !hasChange) throw new InvalidInputError('changes', 'must hold a change');
  const [budget, isFile] = [budgetOf(scope), comesFromSource(request)];
  let first: ChangePlan | undefined;
  // Each attempt plans anew, so that a file conflicts with nothing, and an edit only with a change of the same key.
  const build: DraftBuilder = async (base) => {
    const profilesInUse =
      edits.length === 0 ? [] : await subscribers.profilesInUse(scope, signal).catch(skipUnreadable);
    const written = [...changes.filter((each) => each.delete !== true), ...edits.filter((each) => each.unset !== true)];
    const readAcks = (): Promise<Ack[]> =>
      subscribers.acks(scope, signal).then((acks) => [...acks.values()], skipUnreadable);
    await checkImpliedProfilesArrive(request.force === true ? [] : written.map(({ profile }) => profile), readAcks);
    const given = await copyVariablesForOldSubscribers(changes, readAcks, budget);
    const declared = await subscribers.declaredKeys(scope, signal);
    const state = await readState(base, { scope, keys, reader, signal }, { declared, isFile, profilesInUse });
    // A revert gives no text of its own, and must keep the ciphertexts of the secrets that it leaves alone.
    const isBlind = revert === undefined && isBlindIn(scope, sources.rights);
    const planned = await plan({ ...request, changes: given, edits }, { ...state, isBlind }, budget);
    const contested = edits.find((_edit, i) => first && !isDeepStrictEqual(first.replaced[i], planned.replaced[i]));
    if (contested !== undefined) throw new ConflictError(base.release, [], `; changed meanwhile: ${contested.name}`);
    first ??= planned;
    return planned.draft;
  };
  return {
    ...request,
    ...options,
    scope,
    build,
    budget,
    withVariables: changes.filter(mayHaveVariables).map(documentId),
    touches: isFile ? [] : changes.map(documentId),
    comment: comment || (revert === undefined ? summaryOf(edits, changes.length) : `reverted release ${revert}`),
    ...emergencyOf(request),
  };
}

/** @throws InvalidInputError */
export function checkMergeOptions({ keep = [], renamedFrom, take = [] }: MergeOptions): void {
  if (renamedFrom !== undefined) checkText('renamedFrom', renamedFrom);
  for (const [field, names] of Object.entries({ keep, take }))
    if (!Array.isArray(names)) throw new InvalidInputError(field, 'must be a list of keys');
  const kept = new Set(keep);
  const both = take.find((name) => kept.has(name));
  if (both !== undefined) throw new InvalidInputError(both, 'cannot be both taken and kept');
}

/** Names the keys, for a release that has no comment. */
function summaryOf(edits: readonly KeyEdit[], documentCount: number): string {
  const others = edits.length + documentCount - 1;
  if (edits.length === 0) return '';
  const { flag, name } = edits[0]!;
  const first = flag === undefined ? `changed ${name}` : describeFlagStep(name, flag).slice(0, STEP_LENGTH_MAX);
  return `${first}${others > 0 ? ` and ${others} more` : ''}`;
}

/** The reason of an emergency is the comment of its release. @throws InvalidInputError */
function emergencyOf({ comment, emergency, rollout, strategy }: ReleaseRequest): {
  comment?: string;
  isEmergency?: true;
} {
  if (emergency === undefined) return {};
  if (checkText('emergency', emergency).trim() === '') throw new InvalidInputError('emergency', 'must give a reason');
  // gRPC cannot tell an empty comment from none.
  if ((comment ?? '') !== '' || (rollout ?? strategy) !== undefined)
    throw new InvalidInputError('emergency', 'cannot be combined with a comment, a rollout or a strategy');
  return { comment: emergency, isEmergency: true };
}
