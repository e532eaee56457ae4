/** Every bound of the module in one place. What is over a bound is refused with a `TooLargeError` that names it. */
export const limits = {
  /** Characters of a namespace, application, profile or document name. */
  nameLengthMax: 128,
  /** The highest `expectedRelease`. */
  releaseMax: 1_000_000_000,
  /** Profiles that one subscriber may stack. */
  profilesMax: 16,
  /** Documents of one scope, all profiles together. Keeps a release's record within one znode. */
  documentsMax: 500,
  /** Changes in one release: each may need a check of its own in the multi that publishes it. */
  changesMax: 200,
  /** Bytes of one document, as UTF-8. */
  documentBytesMax: 8 * 1024 * 1024,
  /** Bytes in one znode: below ZooKeeper's `jute.maxbuffer` of 1 MiB, less what a request adds. */
  znodeBytesMax: 768 * 1024,
  /** Bytes of stored documents that ride along in the current release, so that most subscribers need one read and no second. */
  inlineBytesMax: 16 * 1024,
  /** Bytes of the states that the subscriptions of one process share. */
  statesBytesMax: 16 * 1024 * 1024,
  /** Bytes of the paths that the multi of one release checks outside its scope: some hundreds of applications at least. */
  preconditionBytesMax: 64 * 1024,
  /** Releases that a start goes back when its validators reject the current one. */
  earlierReleasesMax: 10,
  /** How deep a document may nest. */
  treeDepthMax: 64,
  /** Values in one document. */
  treeValuesMax: 100_000,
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
  /** Patterns in a new JSON schema: the time to compile them grows with the square of their number. */
  schemaPatternsMax: 1000,
  /** JSON schemas bound to one scope. */
  schemasMax: 100,
  /** Combinations of profiles that a release is validated for. */
  profileSetsMax: 200,
  /** Subscribers without a connection that one process keeps present. */
  sessionlessMax: 10_000,
  /** Milliseconds for which a subscriber behind a platform stays present without a connection. */
  presenceMs: 30_000,
  /** Milliseconds between two heartbeats of a subscriber behind a platform. */
  heartbeatMs: 5000,
  /** Issues listed in one `ValidationError`. */
  issuesMax: 100,
} as const;
