/** Warnings of a change to the defaults that concern single applications. */
import { ErrorCode } from '@corral/model';
import type { ReleaseRecord } from '../../records/record.js';
import { LiveConfigError } from '../../values/errors.js';
import { describeScope, type Scope } from '../../values/names.js';
import { hasCode } from '../../znodes/client-port.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { releasesBackwards } from '../../znodes/withdrawals.js';

const READS_MAX = 16;
const TAKEN_BACK_MAX = 20;

interface Context {
  readonly reader: ScopeReader;
  readonly scope: Scope;
  readonly signal: AbortSignal | undefined;
}

/** A warning must not fail a release, so a scope that the writer cannot read or decrypt is left out. */
export function skipUnreadable(error: unknown): never[] {
  if (error instanceof LiveConfigError || hasCode(error, ErrorCode.noAuth)) return [];
  throw error;
}

/** Collects the warnings of all applications in the namespace. */
export async function warnOfEach(
  { reader, scope, signal }: Context,
  warn: (own: Scope) => Promise<string[]>,
): Promise<string[]> {
  const warnings: string[] = [];
  const applications = await reader.applications(scope.namespace, signal).catch(skipUnreadable);
  while (applications.length > 0) {
    const reads = applications.splice(0, READS_MAX).map((application) => warn({ ...scope, application }));
    warnings.push(...(await Promise.all(reads.map((read) => read.catch(skipUnreadable)))).flat());
  }
  return warnings;
}

/** The commit counts too, because a folder's defaults are released in an earlier run if they need an approval. */
function isSameChange(one: ReleaseRecord, other: ReleaseRecord): boolean {
  return (['plan', 'commit'] as const).some(
    (field) => one.source?.[field] !== undefined && one.source[field] === other.source?.[field],
  );
}

/**
 * Names the other halves of the changes that a rollback from `base` to `target` takes back. One commit may have changed the defaults and an
 * application, for example to move a key between the two. Any later release counts too, because a half may have waited for a later commit,
 * and the application has never run that release together with the restored one.
 */
export async function warnOfOtherHalves(base: ReleaseRecord, target: number, context: Context): Promise<string[]> {
  const { reader, scope, signal } = context;
  const takenBack: ReleaseRecord[] = [];
  let record: ReleaseRecord | undefined = base;
  for (let n = 0; n < TAKEN_BACK_MAX && record !== undefined && record.release > target; n += 1) {
    if (record.changes.length > 0) takenBack.push(record);
    record = record.parent > target ? await reader.intactRecord(scope, record.parent, signal) : undefined;
  }
  if (takenBack.length === 0) return [];
  const halfIn = async (other: Scope): Promise<string[]> => {
    const half = await findHalf(takenBack, { reader, scope: other, signal });
    return half ? [`release ${half.release} of ${describeScope(other)}`] : [];
  };
  const halves = await (scope.application === undefined
    ? warnOfEach(context, halfIn)
    : halfIn({ namespace: scope.namespace }).catch(skipUnreadable));
  const came = 'came with or after this change, and will stay; roll back what belongs to it too';
  return halves.length === 0 ? [] : [`${halves.join(', ')} ${came}`];
}

/** The half may still be rolled out, or lie behind later releases. One without changes only records a repair. */
async function findHalf(
  changes: readonly ReleaseRecord[],
  { reader, scope, signal }: Context,
): Promise<ReleaseRecord | undefined> {
  const sinceMs = changes.at(-1)!.createdAtMs;
  const isHalf = (record: ReleaseRecord): boolean =>
    record.changes.length > 0 &&
    record.rollbackOf === undefined &&
    (record.createdAtMs > sinceMs || changes.some((change) => isSameChange(change, record)));
  const { inline, rollout } = (await reader.current(scope, signal)).current;
  const candidate = rollout && (await reader.record(scope, rollout.candidate, inline, signal));
  if (candidate && isHalf(candidate)) return candidate;
  for await (const { record, withdrawal } of releasesBackwards(reader, scope, signal)) {
    if (withdrawal === undefined && isHalf(record)) return record;
    if (record.createdAtMs < sinceMs) break;
  }
  return undefined;
}
