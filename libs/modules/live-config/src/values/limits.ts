/** All limits of this package. Input that exceeds a limit is refused with a `TooLargeError` that names the limit. */
export const limits = {
  /** Characters of a namespace, application, profile or document name. */
  nameLengthMax: 128,
  /** The highest `expectedRelease`. */
  releaseMax: 1_000_000_000,
  /** Profiles that one subscriber may stack. */
  profilesMax: 16,
  /** Documents of one scope, all profiles together. This limit keeps the record of a release within one znode. */
  documentsMax: 500,
  /** Changes in one release. They are limited because each may need its own check in the multi that publishes the release. */
  changesMax: 200,
  /** How far ahead a change may be scheduled, and how long it may last until its revert. */
  aheadMsMax: 366 * 86_400_000,
  /** Keys in one comparison, and edits of keys in one release. */
  keysMax: 20_000,
  /** Characters of the name of a key in an edit or a pattern. */
  keyLengthMax: 1024,
  /** Patterns in the `environmentKeys` of a policy. */
  environmentKeysMax: 200,
  /** Bytes of one document, as UTF-8. */
  documentBytesMax: 8 * 1024 * 1024,
  /** Bytes of all documents of one scope. A platform needs several times as much memory to serve them. */
  scopeBytesMax: 16 * 1024 * 1024,
  /** Bytes in one znode. This leaves room below ZooKeeper's `jute.maxbuffer` of 1 MiB for the rest of the request. */
  znodeBytesMax: 768 * 1024,
  /** Bytes of documents that are also stored inline in the current release, so that most subscribers need only one read. */
  inlineBytesMax: 16 * 1024,
  /** Bytes of the states that the subscriptions of one process share. */
  statesBytesMax: 16 * 1024 * 1024,
  /** Bytes of the paths that the multi of one release checks outside its scope. This is enough for several hundred applications. */
  preconditionBytesMax: 64 * 1024,
  /** Earlier releases that a starting subscriber tries when its validators reject the current one. */
  earlierReleasesMax: 10,
  /** How deep a document may nest. */
  treeDepthMax: 64,
  /** References that may follow each other until a value is reached. */
  referenceDepthMax: 8,
  /** Characters that references may insert into the values of one application. */
  referencedCharactersMax: 1024 * 1024,
  /** Values in one document. */
  treeValuesMax: 100_000,
  /** Characters of the full names of all values in a new document, or in the documents that are read as keys together. Each name repeats those of its sections. */
  keyCharactersMax: 16 * 1024 * 1024,
  /** Characters of an author or of a comment. */
  commentLengthMax: 2048,
  /** Characters of the host of a subscriber. */
  hostLengthMax: 255,
  /** Labels of one subscriber. */
  labelsMax: 32,
  /** Stages of one gradual release. */
  stagesMax: 16,
  /** Milliseconds of processor time that one release may take to be parsed and validated in worker threads. */
  checkMsMax: 10_000,
  /** Bytes of a new JSON schema. */
  schemaBytesMax: 1024 * 1024,
  /** Patterns in a new JSON schema. They are limited because the time to compile them grows with the square of their number. */
  schemaPatternsMax: 1000,
  /** JSON schemas bound to one scope. */
  schemasMax: 100,
  /** Combinations of profiles that a release is validated for. */
  profileSetsMax: 200,
  /** Subscribers without a connection that one process keeps present. */
  sessionlessMax: 10_000,
  /** Milliseconds for which a subscriber behind a platform stays present without a connection. */
  presenceMs: 30_000,
  /** Milliseconds between two heartbeats of a subscriber behind a platform, which is about a third of its time to live. */
  heartbeatMs: 12_000,
  /** Issues listed in one `ValidationError`. */
  issuesMax: 100,
} as const;
