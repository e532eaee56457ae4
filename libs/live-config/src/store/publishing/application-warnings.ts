/** Warnings of a change to the defaults that concern single applications. */
import { ErrorCode } from '@corral/model';
import { hasCode } from '../../ensemble/client-port.js';
import { LiveConfigError } from '../../errors.js';
import type { ReleaseRecord } from '../../layout/record.js';
import { describeScope, type Scope } from '../../names.js';
import { releasesBackwards } from '../reading/withdrawals.js';
import type { SecretsContext } from './secret-holders.js';

const READS_MAX = 16;

type Context = Pick<SecretsContext, 'reader' | 'scope' | 'signal'>;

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
export function isSameChange(one: ReleaseRecord, other: ReleaseRecord): boolean {
  return (['plan', 'commit'] as const).some(
    (field) => one.source?.[field] !== undefined && one.source[field] === other.source?.[field],
  );
}

/** Names the applications that keep their half of a change whose defaults are taken back, such as a key that has moved between the two. */
export async function warnOfOtherHalves(takenBack: ReleaseRecord, context: Context): Promise<string[]> {
  const { reader, scope, signal } = context;
  if (scope.application !== undefined || takenBack.source === undefined) return [];
  return warnOfEach(context, async (own) => {
    const half = await findHalf(takenBack, { reader, scope: own, signal });
    const remedy = 'roll it back too if it needs them';
    return half
      ? [`release ${half.release} of ${describeScope(own)} came with these defaults, and stays; ${remedy}`]
      : [];
  });
}

/** The half may still be rolled out, or lie behind later releases. One without changes only records a repair. */
async function findHalf(
  defaults: ReleaseRecord,
  { reader, scope, signal }: Context,
): Promise<ReleaseRecord | undefined> {
  const isHalf = (record: ReleaseRecord): boolean => record.changes.length > 0 && isSameChange(defaults, record);
  const { inline, rollout } = (await reader.current(scope, signal)).current;
  const candidate = rollout && (await reader.record(scope, rollout.candidate, inline, signal));
  if (candidate && isHalf(candidate)) return candidate;
  for await (const { record, withdrawal } of releasesBackwards(reader, scope, signal)) {
    if (withdrawal === undefined && isHalf(record)) return record;
    if (record.createdAtMs < defaults.createdAtMs) break;
  }
  return undefined;
}
