import type { RegisteredInstance } from './curator-json.js';

type Comparison = (a: RegisteredInstance, b: RegisteredInstance) => boolean;

/** Few instances have these parts, so comparing them may be slow. */
const sameJson = (a: object | undefined, b: object | undefined): boolean =>
  a === b || JSON.stringify(a) === JSON.stringify(b);

const sameValues: Comparison = (a, b) =>
  a.service === b.service &&
  a.id === b.id &&
  a.incarnation === b.incarnation &&
  a.host === b.host &&
  a.address === b.address &&
  a.port === b.port &&
  a.sslPort === b.sslPort &&
  a.zone === b.zone &&
  a.weight === b.weight &&
  a.version === b.version &&
  a.status === b.status &&
  a.ownStatus === b.ownStatus &&
  sameJson(a.drain, b.drain) &&
  sameJson(a.hostAddresses, b.hostAddresses) &&
  a.registeredAtMs === b.registeredAtMs &&
  a.serviceType === b.serviceType &&
  a.lease?.leaseId === b.lease?.leaseId &&
  a.lease?.ttlMs === b.lease?.ttlMs;

const sameMetadata: Comparison = ({ metadata: a }, { metadata: b }) => {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
};

/** Whether both have the same values in all that a registration writes. */
export function isSameRegistration(a: RegisteredInstance, b: RegisteredInstance): boolean {
  const sameParts = sameJson(a.tags, b.tags) && sameJson(a.check, b.check) && sameJson(a.uriSpec, b.uriSpec);
  return (
    sameParts && sameJson(a.ports, b.ports) && sameJson(a.checks, b.checks) && sameValues(a, b) && sameMetadata(a, b)
  );
}
