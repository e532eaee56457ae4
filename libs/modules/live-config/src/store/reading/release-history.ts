/** Reads the releases that are kept: who made them, when and why, and what differs between them. */
import type { CallOptions } from '@corral/client';
import { diffInBackground } from '../../records/offload.js';
import { describeRecord } from '../../records/record.js';
import type { ReleaseInfo } from '../../records/types.js';
import { checkWhole } from '../../values/check-value.js';
import type { ReleaseDiff } from '../../values/diff/documents.js';
import type { Scope } from '../../values/names.js';
import { readDocuments } from '../../znodes/read-documents.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { withdrawalsOf } from '../../znodes/withdrawals.js';

const LIMIT_DEFAULT = 50;
const LIMIT_MAX = 1000;

/** Which part of the history is asked for. */
export interface HistoryOptions extends Pick<CallOptions, 'signal'> {
  /** At most so many, newest first. 50 by default. */
  readonly limit?: number;
  /** Only releases before this one: to read on where the last page ended. */
  readonly before?: number;
}

/** Newest first. One that is being rolled out, or was rolled back, is among them. */
export async function listReleases(
  reader: ScopeReader,
  scope: Scope,
  { limit = LIMIT_DEFAULT, before, signal }: HistoryOptions,
): Promise<ReleaseInfo[]> {
  checkWhole('limit', limit, 1, LIMIT_MAX);
  if (before !== undefined) checkRelease('before', before);
  const newest = await reader.retainedReleases(scope, signal);
  const isListed = (release: number): boolean => before === undefined || release < before;
  // Newer releases than those of the page are read too: they tell which were withdrawn.
  const wanted = newest.slice(0, newest.filter((release) => !isListed(release)).length + limit);
  const [{ current }, read] = await Promise.all([
    reader.current(scope, signal),
    Promise.all(wanted.map((release) => reader.intactRecord(scope, release, signal))),
  ]);
  // Absent: it went over the retention between the list and the look, or its znode is damaged. `release` tells which.
  const records = read.filter((record) => record !== undefined);
  const withdrawals = withdrawalsOf(records, current);
  return records
    .filter(({ release }) => isListed(release))
    .map((record) => {
      const withdrawn = withdrawals.get(record.release)?.reason;
      return { ...describeRecord(record), ...(withdrawn !== undefined && { withdrawn }) };
    });
}

/** @throws NotFoundError */
export async function readRelease(
  reader: ScopeReader,
  scope: Scope,
  release: number,
  signal?: AbortSignal,
): Promise<ReleaseInfo> {
  checkRelease('release', release);
  return describeRecord(await reader.recordOf(scope, release, signal));
}

/** @throws NotFoundError when one of the releases is not kept any more */
export async function diffReleases(
  reader: ScopeReader,
  scope: Scope,
  from: number,
  to: number,
  signal?: AbortSignal,
): Promise<ReleaseDiff> {
  checkRelease('from', from);
  checkRelease('to', to);
  const [before, after] = await Promise.all(
    [from, to].map(async (release) => {
      const record = await reader.recordOf(scope, release, signal);
      return readDocuments(reader, scope, record, { signal });
    }),
  );
  return { from, to, documents: await diffInBackground(scope, before!, after!) };
}

/** A number that a release can have; 0 is before the first. @throws InvalidInputError */
export function checkRelease(field: string, release: number): number {
  return checkWhole(field, release, 0);
}
