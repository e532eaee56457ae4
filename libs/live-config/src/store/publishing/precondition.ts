import { type MultiOperation, ops } from '@corral/client';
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
