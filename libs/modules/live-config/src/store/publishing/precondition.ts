import { type MultiOperation, ops } from '@corral/client';
import { TooLargeError } from '../../values/errors.js';
import { limits } from '../../values/limits.js';

/**
 * A znode outside a release's own scope that its validation relied on, with the version that was read. The version is `undefined` if the
 * znode was absent.
 */
export interface Precondition {
  readonly path: string;
  readonly version: number | undefined;
}

/**
 * Returns the operation that makes a multi fail if the znode has changed since it was read. ZooKeeper cannot check that a znode is absent,
 * so an absent current release is created without data. That means the same, and gives it a version to check from then on.
 */
export function operationOf({ path, version }: Precondition): MultiOperation {
  return version === undefined ? ops.create(path) : ops.check(path, version);
}

/** Keeps the first preconditions that fit into the request beside the release itself. Those beyond the limit are not checked. */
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
