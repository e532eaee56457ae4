import { type Draft, inlineOf } from '../../plan/draft.js';
import { isBlindIn, type Rights } from '../../plan/rights.js';
import type { PlanOptions, ReleasePlan, ReleasePlanRequest } from '../../plan/types.js';
import { maskedDiffs } from '../../records/offload.js';
import type { Fleet } from '../../rollout/groups.js';
import type { DocumentDiff } from '../../values/diff/documents.js';
import type { EncryptableDocument } from '../../values/encryption/encrypted-document.js';
import { InvalidInputError } from '../../values/errors.js';
import { seesProfile } from '../../values/effective.js';
import { checkScope, documentId } from '../../values/names.js';
import type { PlannedRelease } from '../publishing/publisher.js';
import { intentOf } from '../publishing/release-changes.js';
import { type RollbackMaker, rollBackTo } from '../publishing/rollbacks.js';
import { readOutline } from '../references/outline.js';
import { readReachedApplications } from '../references/referrers.js';
import { type ReadContext, readIntact } from './stored-scope.js';

/** Describes what publishing a change would commit. @throws as `ConfigStore.publish` */
export async function planRelease(
  { changes, rollback, ...request }: ReleasePlanRequest,
  { signal }: PlanOptions,
  maker: RollbackMaker<PlannedRelease>,
): Promise<ReleasePlan> {
  const { emergency, rollout, schemas = {}, strategy } = request;
  const scope = checkScope(request.scope);
  if (
    rollback !== undefined &&
    ((changes ?? request.edits ?? request.revert) !== undefined || Object.keys(schemas).length > 0)
  )
    throw new InvalidInputError('rollback', 'cannot be combined with changes, edits, schemas or a revert');
  if (
    rollback !== undefined &&
    emergency !== undefined &&
    (rollback.withSchemas === true || (rollout ?? strategy) !== undefined)
  )
    throw new InvalidInputError('emergency', 'cannot be combined with withSchemas, a rollout or a strategy');
  // The plan of a rollback is how a person learns which emergencies it undoes, so those do not refuse it.
  const how = {
    force: true,
    rollout,
    signal,
    strategy,
    withSchemas: rollback?.withSchemas,
    withSecrets: rollback?.withSecrets,
  };
  const planned = await (rollback === undefined
    ? maker.run(intentOf({ ...request, changes: changes ?? [] }, { signal }, maker))
    : rollBackTo(scope, rollback.release, how, maker, emergency === undefined ? undefined : { reason: emergency }));
  const { record: release, warnings } = planned;
  const { kept = [], keptSecrets, news = [], undone = [] } = planned.draft.findings ?? {};
  const { state: _state, ...staging } = planned.staging;
  const { current } = await maker.reader.current(scope, signal);
  const context = { ...maker, scope, signal };
  const isAffected = (profiles: readonly string[]): boolean =>
    release.changes.some(({ profile }) => seesProfile(profiles, profile));
  const fleet = await maker.subscribers.fleet(scope, signal);
  const applications = scope.application === undefined ? await applicationsOf(planned, fleet, context) : undefined;
  const reached = [...fleet].flatMap(([application, acks]) =>
    applications?.includes(application) === false ? [] : acks,
  );
  return {
    base: release.parent,
    rollbackOf: release.rollbackOf,
    ...(undone.length > 0 && { undoneEmergencies: undone }),
    ...(keptSecrets && { keptSecrets }),
    ...(kept.length > 0 && { kept }),
    ...(news.length > 0 && { news }),
    documents: await diffOfPlanned(planned, context, maker.rights),
    ...(applications && { applications }),
    instances: reached.flatMap((one) => (isAffected(one.profiles) ? one.instanceId : [])),
    ...staging,
    requiresApproval: planned.policy.requireApproval,
    rollingOut: current.rollout?.state.release,
    warnings,
  };
}

/** Returns the differences that a planned release makes, with secrets masked. */
export async function diffOfPlanned(
  { base, draft, record: { changes } }: PlannedRelease,
  reading: ReadContext,
  rights: Rights | undefined,
): Promise<DocumentDiff[]> {
  // Without keys, the diff compares ciphertexts, so it cannot confirm a guess.
  const context = isBlindIn(reading.scope, rights) ? { ...reading, keys: undefined } : reading;
  const changed = new Set(changes.map(documentId));
  const read = ({ documents }: Pick<Draft, 'documents'>): Promise<EncryptableDocument[]> =>
    readIntact(
      documents.filter((each) => changed.has(documentId(each))),
      { ...context, inline: inlineOf(draft) },
    );
  return maskedDiffs(await read(base), await read(draft), context);
}

async function applicationsOf({ base, draft }: PlannedRelease, fleet: Fleet, context: ReadContext): Promise<string[]> {
  const before = await readOutline(base.documents, context);
  const after = await readOutline(draft.documents, { ...context, inline: inlineOf(draft) });
  return readReachedApplications(
    [before, after],
    (name) => fleet.get(name)?.map(({ profiles }) => profiles) ?? [],
    context,
  );
}
