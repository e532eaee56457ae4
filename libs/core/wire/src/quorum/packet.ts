import type { Identity } from '@corral/model';
import type { RecordReader } from '../record-reader.js';
import type { RecordWriter } from '../record-writer.js';

/** The record of the quorum port. The meaning of its data depends on the type. */
export interface QuorumPacket {
  /** One of `PacketType`, or an unknown type. */
  readonly type: number;
  /** The zxid, or -1 if the packet has none. */
  readonly zxid: number;
  /** The data, as a view of the input. */
  readonly data: Uint8Array | null;
  /** The identities of the client. Only request packets have them. */
  readonly identities: readonly Identity[] | null;
}

/** The packet types, with ZooKeeper's values (`Leader.java`). */
export const PacketType = {
  request: 1,
  proposal: 2,
  ack: 3,
  commit: 4,
  ping: 5,
  revalidate: 6,
  sync: 7,
  inform: 8,
  commitAndActivate: 9,
  newLeader: 10,
  followerInfo: 11,
  upToDate: 12,
  diff: 13,
  trunc: 14,
  snap: 15,
  observerInfo: 16,
  leaderInfo: 17,
  ackEpoch: 18,
  informAndActivate: 19,
} as const;

/** ZooKeeper's zxid for packets without one, except for SYNC, which has 0. */
export const NO_ZXID = -1;

/** Sent between Corral members only. Apache's types are small numbers. */
export const SESSION_KEY_PACKET = 0x10001;
export const TREE_DIGEST_PACKET = 0x10002;
export const SESSION_MOVED_PACKET = 0x10003;

export function readQuorumPacket(reader: RecordReader): QuorumPacket {
  return {
    type: reader.readInt(),
    zxid: reader.readLong(),
    data: reader.readBuffer(),
    identities: readIdentities(reader),
  };
}

function readIdentities(reader: RecordReader): Identity[] | null {
  const count = reader.readInt();
  if (count === -1) return null;
  const identities: Identity[] = [];
  for (let index = 0; index < count; index += 1) {
    const scheme = reader.readIdentityPart();
    identities.push({ scheme, id: reader.readIdentityPart() });
  }
  return identities;
}

export function writeIdentities(writer: RecordWriter, identities: readonly Identity[] | null): void {
  if (identities === null) {
    writer.writeInt(-1);
    return;
  }
  writer.writeInt(identities.length);
  for (const identity of identities) {
    writer.writeString(identity.scheme);
    writer.writeString(identity.id);
  }
}
