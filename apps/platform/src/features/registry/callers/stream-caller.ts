import { CALLER_HEADER, INSTANCE_NAME, invalidField } from '@corral/api/internal';
import type { CallerIdentity, PoolOptions } from '@corral/registry';
import { checkPoolOptions, type InstanceSelector } from '@corral/registry/internal';
import type { Requester } from '@corral/serving';

const KINDS = ['stream', 'proxy', 'template', 'observer'] as const;

/** A client that reads or watches instances at this platform. An `observer` only displays them, so drains do not wait for it. */
export interface StreamCaller extends CallerIdentity {
  readonly kind: (typeof KINDS)[number] | 'poll' | 'pool';
  /** The key of the caller's reports. It is set only if the caller reports what it has applied. */
  readonly key?: string | undefined;
  /** The selector is set only if the caller watches a subset of the instances. */
  readonly selector?: InstanceSelector | undefined;
}

/** Returns the key of a caller. It includes the name of the token, so that only that token can confirm a drain for the caller. */
export const callerKey = ({ caller }: Requester, id: string): string => `${caller.name}/${id}`;

/** Identifies a caller by its caller header or, without one, by its token and address. @throws ProblemError */
export function streamCallerOf(
  call: Requester & { readonly callerHeader?: string | undefined },
  byDefault: 'poll' | 'stream',
): StreamCaller {
  if (call.callerHeader === undefined) return { kind: byDefault, name: call.caller.name, host: call.address };
  const fields = new URLSearchParams(call.callerHeader);
  const field = (name: string): string | undefined => {
    const value = fields.get(name) ?? undefined;
    if (value === undefined || INSTANCE_NAME.accepts(value)) return value;
    throw invalidField(`${CALLER_HEADER}.${name}`, INSTANCE_NAME.rule);
  };
  const kind = fields.has('kind') ? KINDS.find((each) => each === fields.get('kind')) : byDefault;
  if (kind === undefined) throw invalidField(`${CALLER_HEADER}.kind`, `must be one of ${KINDS.join(', ')}`);
  const id = field('id');
  const pool = fields.get('pool');
  return {
    ...(pool === null ? { kind } : { kind: 'pool', selector: selectorIn(pool) }),
    name: field('name') ?? call.caller.name,
    host: field('host') ?? call.address,
    incarnation: field('incarnation'),
    service: field('service'),
    key: id && callerKey(call, id),
  };
}

/** Parses the selector of a pool. A pool watches all instances, so it says in the header which of them it uses. @throws ProblemError */
function selectorIn(json: string): InstanceSelector {
  try {
    const given = JSON.parse(json) as PoolOptions;
    const { filter, portName } = checkPoolOptions({ filter: given.filter, portName: given.portName });
    return { filter, portName };
  } catch (error) {
    throw invalidField(
      `${CALLER_HEADER}.pool`,
      'must be a JSON object with a valid filter and portName, or neither',
      error,
    );
  }
}
