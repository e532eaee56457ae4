import { invalidField } from '@corral/api/internal';
import { NAME_PATTERN } from '@corral/live-config/internal';
import type { ConsulCall } from './consul-call.js';

export interface Credentials {
  /** As the value of an `Authorization` header. */
  readonly authorization: string | undefined;
  readonly nodeName: string | undefined;
}

/** Every client can send a token, and few can send a header, so `TOKEN@NAME` names the caller's host. @throws ProblemError */
export function credentialsOf({ query, request: { headers } }: ConsulCall): Credentials {
  const bearer = headers.authorization?.match(/^Bearer +(.*)$/i)?.[1];
  const given = [query.get('token'), headers['x-consul-token'] as string | undefined, bearer].find(Boolean) ?? '';
  const at = given.indexOf('@');
  const token = at < 0 ? given : given.slice(0, at);
  const nodeName = at < 0 ? (headers['x-corral-node'] as string | undefined) : given.slice(at + 1);
  if (nodeName !== undefined && !NAME_PATTERN.test(nodeName))
    throw invalidField('the node name', 'must be 1 to 128 letters, digits, dots, dashes and underscores');
  return { authorization: token === '' ? undefined : `Bearer ${token}`, nodeName };
}
