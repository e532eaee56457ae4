import type { Zxid } from '@corral/primitives';
import type { TreeDigestMessage } from '@corral/zab';

/** One znode, as two members compare it. */
export interface ZnodeChecksum {
  /** Of the path alone. */
  readonly pathHash: number;
  /** Of path, data and stat. */
  readonly checksum: number;
  readonly path: string;
}

/** The checksums of all znodes as of the last flush. */
export interface TreeChecksums {
  /** The last transaction in the tree. */
  readonly zxid: Zxid;
  /** Visits every znode. Between the steps the loop may do something else. */
  read(visit: (znode: ZnodeChecksum) => void): Iterable<void>;
  close(): void;
}

/** How members compare their trees. */
export interface TreeChecks {
  /** By the times of the transactions. */
  readonly intervalMs: number;
  readonly open: () => TreeChecksums;
  /** A quorum has equal trees, and this member has another one. It must stop serving, and replace its data. */
  readonly contradicted?: (problem: string) => void;
}

/** In place of a bucket: the leader's sums of all buckets. */
export const ALL_BUCKETS = -1;
/** A learner's sums of all buckets. Requires `Features.treeVerdict`. */
export const REPORT = -2;
/** From the leader: the members of the quorum that contradicts this learner. Requires `Features.treeVerdict`. */
export const VERDICT = -3;

export function messageOf(zxid: Zxid, bucket: number, content: unknown): TreeDigestMessage {
  return { kind: 'tree-digest', zxid, bucket, content: Buffer.from(JSON.stringify(content)) };
}

/** What a leader sends is a list. Another message is ignored, so that a faulty leader stops no learner. */
export function isList(message: TreeDigestMessage): boolean {
  try {
    return Array.isArray(contentOf(message));
  } catch {
    return false;
  }
}

export function textOf({ content }: TreeDigestMessage): string {
  return Buffer.from(content).toString();
}

export function contentOf<T>(message: TreeDigestMessage): T {
  return JSON.parse(textOf(message)) as T;
}
