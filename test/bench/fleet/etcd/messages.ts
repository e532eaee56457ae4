/** The protobuf messages of etcd's API that a fleet uses. The field numbers are those of etcd's rpc.proto and kv.proto. */
import { field, type GrpcRequest } from '../../leases/grpc-connection.js';

export const KEEP_ALIVE_PATH = '/etcdserverpb.Lease/LeaseKeepAlive';
export const WATCH_PATH = '/etcdserverpb.Watch/Watch';
export const PROGRESS_REQUEST = field(3, '');

/** One key, or all keys that begin with `key`, which then ends with a slash. */
export interface Keys {
  readonly key: string;
  readonly isPrefix: boolean;
}

/** A key as it was listed, written or deleted. */
export interface KeyChange {
  readonly key: string;
  readonly revision: number;
  readonly isDeleted: boolean;
}

export interface WatchResponse {
  readonly revision: number;
  readonly isCreated: boolean;
  readonly isCanceled: boolean;
  readonly changes: readonly KeyChange[];
}

export function grantRequest(leaseId: number, ttlMs: number): GrpcRequest {
  const message = Buffer.concat([integerField(1, ttlMs / 1000), integerField(2, leaseId)]);
  return { path: '/etcdserverpb.Lease/LeaseGrant', message };
}

export function revokeRequest(leaseId: number): GrpcRequest {
  return { path: '/etcdserverpb.Lease/LeaseRevoke', message: integerField(1, leaseId) };
}

export function keepAliveMessage(leaseId: number): Buffer {
  return integerField(1, leaseId);
}

export function putRequest(key: string, value: string, leaseId = 0): GrpcRequest {
  const message = Buffer.concat([field(1, key), field(2, value), integerField(3, leaseId)]);
  return { path: '/etcdserverpb.KV/Put', message };
}

export function deleteRequest(key: string): GrpcRequest {
  return { path: '/etcdserverpb.KV/DeleteRange', message: field(1, key) };
}

export function rangeRequest(keys: Keys): GrpcRequest {
  return { path: '/etcdserverpb.KV/Range', message: keyFields(keys) };
}

export function watchMessage(keys: Keys, startRevision: number): Buffer {
  return field(1, Buffer.concat([keyFields(keys), integerField(3, startRevision)]));
}

/** The revision in the header of any response. */
export function revisionOf(response: Buffer): number {
  return revisionIn(new Fields(response));
}

export function readRange(response: Buffer): KeyChange[] {
  return new Fields(response).all(2).map((keyValue) => changeOf(keyValue, false));
}

export function readKeepAlive(response: Buffer): { readonly leaseId: number; readonly isAlive: boolean } {
  const fields = new Fields(response);
  return { leaseId: fields.integer(2), isAlive: fields.integer(3) > 0 };
}

export function readWatch(response: Buffer): WatchResponse {
  const fields = new Fields(response);
  const events = fields.all(11).map((event) => new Fields(event));
  return {
    revision: revisionIn(fields),
    isCreated: fields.integer(3) === 1,
    isCanceled: fields.integer(4) === 1,
    changes: events.map((event) => changeOf(event.all(2)[0]!, event.integer(1) === 1)),
  };
}

function revisionIn(response: Fields): number {
  return new Fields(response.all(1)[0]!).integer(3);
}

function changeOf(keyValue: Buffer, isDeleted: boolean): KeyChange {
  const fields = new Fields(keyValue);
  return { key: fields.all(1)[0]!.toString(), revision: fields.integer(3), isDeleted };
}

/** A range ends before the first key that does not have the prefix, and "0" is the character after "/". */
function keyFields({ isPrefix, key }: Keys): Buffer {
  return isPrefix ? Buffer.concat([field(1, key), field(2, `${key.slice(0, -1)}0`)]) : field(1, key);
}

function integerField(number: number, value: number): Buffer {
  const bytes = [number << 3];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 128);
  return Buffer.from([...bytes, rest]);
}

/** The fields of one message. etcd's messages have only integers and fields with a length. */
class Fields {
  readonly #numbers: number[] = [];
  readonly #values: (number | Buffer)[] = [];

  constructor(message: Buffer) {
    let at = 0;
    const varint = (): number => {
      for (let value = 0, scale = 1; ; scale *= 128) {
        const byte = message.readUInt8(at++);
        value += (byte & 127) * scale;
        if (byte < 128) return value;
      }
    };
    while (at < message.length) {
      const [tag, value] = [varint(), varint()];
      this.#numbers.push(tag >> 3);
      this.#values.push((tag & 7) === 0 ? value : message.subarray(at, (at += value)));
    }
  }

  /** Protobuf leaves out a field whose value is 0. */
  integer(number: number): number {
    return (this.#values[this.#numbers.indexOf(number)] as number | undefined) ?? 0;
  }

  all(number: number): Buffer[] {
    return this.#values.filter((_, index) => this.#numbers[index] === number) as Buffer[];
  }
}
