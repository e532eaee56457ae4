/** How data is written in JSON. */
export type DataEncoding = 'utf8' | 'base64';

/** The metadata of a znode. */
export interface ZnodeStat {
  readonly version: number;
  readonly childrenVersion: number;
  readonly aclVersion: number;
  readonly createdAtMs: number;
  readonly changedAtMs: number;
  readonly createdZxid: string;
  readonly changedZxid: string;
  readonly childrenZxid: string;
  readonly sizeBytes: number;
  readonly childCount: number;
  /** Of an ephemeral znode. */
  readonly session?: string;
}

/** What is at a path. */
export interface ZnodeState {
  readonly path: string;
  readonly stat?: ZnodeStat;
  readonly encoding?: DataEncoding;
  /** Absent if there is no znode. */
  readonly data?: string;
  /** Absent if the platform may not read it. */
  readonly acl?: readonly string[];
}

/** The same as callers see it. */
export interface ZnodeView extends ZnodeState {
  readonly revision: string;
}

/** A child in a list. */
export interface ChildView {
  readonly name: string;
  readonly childCount: number;
  readonly sizeBytes: number;
  readonly isEphemeral: boolean;
}

/** A part of the children. */
export interface ChildPage {
  /** With `contains`, only the children that match. */
  readonly total: number;
  readonly children: readonly ChildView[];
}

/** A znode that a request has written. */
export interface WrittenZnode {
  /** Includes the sequence number, if any. */
  readonly path: string;
  readonly version: number;
}

/** How many znodes are below a path. */
export interface DescendantCount {
  /** At any depth, without the znode itself. */
  readonly descendants: number;
}
