import { invalidField } from '@corral/api/internal';
import { isIP } from 'node:net';

/** A value of `google.protobuf.Struct`, as far as proxies are asked for it. */
export interface StructValue {
  readonly stringValue?: string;
  readonly numberValue?: number;
  readonly boolValue?: boolean;
  readonly structValue?: Struct | null;
  readonly listValue?: { readonly values?: readonly StructValue[] } | null;
}

export interface Struct {
  readonly fields?: Readonly<Record<string, StructValue>>;
}

export const TEXT_LENGTH_MAX = 255;

/** The scope of an IPv6 address, after `%`, may have any length. @throws ProblemError */
export function checkedAddress(field: string, address = ''): string {
  if (isIP(address) !== 0 && address.length <= TEXT_LENGTH_MAX) return address;
  throw invalidField(`node.metadata.${field}`, 'must be an IP address');
}

/** @throws ProblemError */
export function checkedPort(field: string, port = 0): number {
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port;
  throw invalidField(`node.metadata.${field}`, `must be a port from 1 to 65535, not ${port}`);
}
