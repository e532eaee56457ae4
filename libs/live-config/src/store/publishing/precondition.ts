import { type MultiOperation, ops } from '@corral/client';
import { TooLargeError } from '../../errors.js';
import { limits } from '../../limits.js';

/** A znode outside a release's own scope that its check relied on, and the version that was read; none while it was absent. */
export interface Precondition {
  readonly path: string;
  readonly version: number | undefined;
}

/**
 * What makes a multi fail when the znode is no longer as it was read. No operation checks that a znode is absent, so an absent current release
 * is created without data, which says the same; from then on it has a version to check.
 */
export function operationOf({ path, version }: Precondition): MultiOperation {
  return version === undefined ? ops.create(path) : ops.check(path, version);
}

/** As many as fit into the request beside the release itself, first come first. What is over the bound is left unguarded. */
export function withinRequestSize(preconditions: readonly Precondition[]): readonly Precondition[] {
  let bytesLeft = limits.preconditionBytesMax;
  return preconditions.filter(({ path }) => {
    bytesLeft -= path.length;
    return bytesLeft >= 0;
  });
}

/** An operation adds about this much to a request besides its path and its data. */
const OPERATION_BYTES = 128;

/** Returns the operations of several releases if they fit into one request. @throws TooLargeError */
export function withinJointSize(operations: MultiOperation[]): MultiOperation[] {
  const sizeBytes = operations.reduce(
    (sum, each) => sum + OPERATION_BYTES + each.path.length + ('data' in each ? (each.data?.length ?? 0) : 0),
    0,
  );
  if (sizeBytes <= limits.znodeBytesMax) return operations;
  throw new TooLargeError('size in bytes of one change of several applications', sizeBytes, limits.znodeBytesMax);
}
