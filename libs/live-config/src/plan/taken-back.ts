import { maskedDiffInBackground } from '../background/offload.js';
import { Pace } from '../background/pace.js';
import type { ReleaseRecord } from '../layout/record.js';
import { documentId } from '../names.js';
import { readIntact, type SecretsContext } from '../store/publishing/secret-holders.js';
import { releasesBackwards } from '../store/reading/withdrawals.js';
import type { Comparison } from './scope-comparison.js';
import { KeyMissingError } from '../errors.js';

/**
 * Says why a folder must not be applied, if it would repeat a release that has been taken back since the folder was last applied. Otherwise
 * the next run of a pipeline would undo a rollback.
 */
export async function whyTakenBack(comparison: Comparison, context: SecretsContext): Promise<string | undefined> {
  const { reader, scope, signal } = context;
  for await (const { record, withdrawn } of releasesBackwards(reader, scope, signal)) {
    if (withdrawn === undefined && record.source !== undefined) return undefined;
    const id = withdrawn === undefined ? undefined : await findRepeated(comparison, record, context);
    if (id !== undefined)
      return `${id} is as in release ${record.release}, which was withdrawn (${withdrawn}); change the file, or pass --reapply`;
  }
  return undefined;
}

/** Finds a document that would change to what the release had made it. Any of its changes may be the harmful one. */
async function findRepeated(
  { after, documents }: Comparison,
  record: ReleaseRecord,
  context: SecretsContext,
): Promise<string | undefined> {
  const changed = record.changes.map(documentId).filter((id) => documents.some((each) => documentId(each) === id));
  const old = await readIntact(
    record.documents.filter((each) => changed.includes(documentId(each))),
    context,
  );
  const pace = new Pace();
  for (const id of changed) {
    const [then, wanted] = [old, after.documents].map((all) => all.find((each) => documentId(each) === id));
    if (
      (await maskedDiffInBackground([then, wanted], context.scope, context.keys, pace).catch(unlessKeyless))?.length ===
      0
    )
      return id;
  }
  return undefined;
}

/** The key of an old release may have been retired, and then the folder cannot have its secrets. */
function unlessKeyless(error: unknown): undefined {
  if (error instanceof KeyMissingError) return undefined;
  throw error;
}
