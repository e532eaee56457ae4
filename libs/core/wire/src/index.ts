export { decodeAcl, encodeAcl, isOpenAcl, JuteAclCodec } from './acl-codec.js';
export { FrameLengthError, MalformedRecordError, ProtocolViolationError, UnknownTypeError } from './errors.js';
export { FrameSplitter } from './frame-splitter.js';
export { RecordReader } from './record-reader.js';
export { RecordWriter } from './record-writer.js';

export * from './client/index.js';
export { TRANSACTION_DIGEST_VERSION } from './transaction/digest.js';
export { isNextTransaction, writeSkip } from './transaction/skip.js';
export { readTransaction, writeTransaction } from './transaction/transaction.js';

export * from './election/hello.js';
export * from './election/notification.js';
export { PacketType, readQuorumPacket } from './quorum/packet.js';
export { quorumMessageOf, readQuorumMessage } from './quorum/read-message.js';
export { writeQuorumMessage } from './quorum/write-message.js';
export * from './sasl/digest-md5.js';
export type { HashFunctions } from './sasl/hash-functions.js';
export * from './sasl/scram.js';

export { type OnBytes, RecordStream } from './record-stream.js';
export * from './snapshot/persisted-stat.js';
export * from './snapshot/records.js';
export {
  SnapshotDecoder,
  type SnapshotForm,
  type SnapshotVisitor,
  SnapshotZnodeView,
} from './snapshot/snapshot-decoder.js';
export * from './snapshot/write-records.js';
