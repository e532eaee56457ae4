import {
  type CreateChange,
  type CreateContainerChange,
  type CreateTtlChange,
  type ErrorCode,
  type NodeChange,
  OpCode,
} from '@corral/model';
import { UnknownTypeError } from '../errors.js';
import type { RecordReader } from '../record-reader.js';
import type { RecordWriter } from '../record-writer.js';
import { requireAcl, requirePath } from './required.js';

/** The record of a change of one znode, without its type. */
export function writeNodeChange(writer: RecordWriter, change: NodeChange): void {
  switch (change.type) {
    case OpCode.setData:
    case OpCode.reconfig:
      writer.writeString(change.path);
      writer.writeBuffer(change.data);
      return writer.writeInt(change.version);
    case OpCode.create:
    case OpCode.create2:
      return writeCreateChange(writer, change);
    case OpCode.delete:
    case OpCode.deleteContainer:
      return writer.writeString(change.path);
    case OpCode.createContainer:
      return writeCreateContainerChange(writer, change);
    case OpCode.createTtl:
      return writeCreateTtlChange(writer, change);
    case OpCode.setAcl:
      writer.writeString(change.path);
      writer.writeAcl(change.acl);
      return writer.writeInt(change.version);
    case OpCode.check:
      writer.writeString(change.path);
      return writer.writeInt(change.version);
    case OpCode.error:
      return writer.writeInt(change.code);
  }
}

/** Reads the record of this type. @throws UnknownTypeError for unknown types; `at` is the offset of the type. */
export function readNodeChange(reader: RecordReader, type: number, at: number): NodeChange {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
      return readCreateChange(reader, type);
    case OpCode.createContainer:
      return readCreateContainerChange(reader);
    case OpCode.createTtl:
      return readCreateTtlChange(reader);
    case OpCode.delete:
    case OpCode.deleteContainer:
      return { type, path: requirePath(reader) };
    case OpCode.setData:
    case OpCode.reconfig:
      return { type, path: requirePath(reader), data: reader.readBuffer(), version: reader.readInt() };
    case OpCode.setAcl:
      return { type, path: requirePath(reader), acl: requireAcl(reader), version: reader.readInt() };
    case OpCode.check:
      return { type, path: requirePath(reader), version: reader.readInt() };
    case OpCode.error:
      return { type, code: reader.readInt() as ErrorCode };
    default:
      throw new UnknownTypeError('transaction type', at, type);
  }
}

/** The value for creates in logs before 3.4, which lack the number of created children: the tree then counts itself. */
const CREATES_UNKNOWN = -1;

function writeCreateChange(writer: RecordWriter, change: CreateChange): void {
  writer.writeString(change.path);
  writer.writeBuffer(change.data);
  writer.writeAcl(change.acl);
  writer.writeBool(change.ephemeral);
  writer.writeInt(change.parentCreates);
}

/** Reads the record, which must end its buffer: old logs omit the last field. */
function readCreateChange(reader: RecordReader, type: CreateChange['type']): CreateChange {
  const path = requirePath(reader);
  const data = reader.readBuffer();
  const acl = requireAcl(reader);
  const ephemeral = reader.readBool();
  const isOldForm = type === OpCode.create && reader.remaining === 0;
  return { type, path, data, acl, ephemeral, parentCreates: isOldForm ? CREATES_UNKNOWN : reader.readInt() };
}

function writeCreateContainerChange(writer: RecordWriter, change: CreateContainerChange): void {
  writer.writeString(change.path);
  writer.writeBuffer(change.data);
  writer.writeAcl(change.acl);
  writer.writeInt(change.parentCreates);
}

function readCreateContainerChange(reader: RecordReader): CreateContainerChange {
  return {
    type: OpCode.createContainer,
    path: requirePath(reader),
    data: reader.readBuffer(),
    acl: requireAcl(reader),
    parentCreates: reader.readInt(),
  };
}

function writeCreateTtlChange(writer: RecordWriter, change: CreateTtlChange): void {
  writer.writeString(change.path);
  writer.writeBuffer(change.data);
  writer.writeAcl(change.acl);
  writer.writeInt(change.parentCreates);
  writer.writeLong(change.ttlMs);
}

function readCreateTtlChange(reader: RecordReader): CreateTtlChange {
  return {
    type: OpCode.createTtl,
    path: requirePath(reader),
    data: reader.readBuffer(),
    acl: requireAcl(reader),
    parentCreates: reader.readInt(),
    ttlMs: reader.readLong(),
  };
}
