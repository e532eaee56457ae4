/**
 * The headers of a check may hold secrets, which a viewer must not see. All readers of a service get the same bytes, so reads and watches
 * hide the values from all of them. Only the answers to writes show the values, because a writer may read secrets.
 */
import type { InstanceSpec, ServiceInstance } from '@corral/registry';
import { allChecks, HIDDEN_HEADER } from '@corral/registry/internal';

type Checks = Pick<InstanceSpec, 'check' | 'checks'>;
type Check = ReturnType<typeof allChecks>[number];
type ValueOf = (checkName: string, header: string, value: unknown) => unknown;

/** Any program can write an instance's znode, so its checks may have any shape. */
const headersOf = (check: Check | undefined): [string, unknown][] =>
  Object.entries((check as { readonly headers?: object } | undefined)?.headers ?? {});

function mapHeaders<Spec extends Checks>(spec: Spec, valueOf: ValueOf): Spec {
  const mapped = allChecks(spec).map((check) => {
    const headers = headersOf(check).map(([header, value]) => [header, valueOf(check.name, header, value)]);
    return headers.length === 0 ? {} : { headers: Object.fromEntries(headers) as Record<string, string> };
  });
  // The list begins with `check`, if the instance has one.
  const check = spec.check && { ...spec.check, ...mapped.shift() };
  return { ...spec, check, checks: spec.checks?.map((each, index) => ({ ...each, ...mapped[index] })) };
}

/** Hides the values of the headers of an instance's checks. Most instances have no headers, and are returned as they are. */
export function withHiddenHeaders(instance: ServiceInstance): ServiceInstance {
  const hasHeaders = allChecks(instance).some((check) => headersOf(check).length > 0);
  return hasHeaders ? mapHeaders(instance, () => HIDDEN_HEADER) : instance;
}

export function hasHiddenHeaders(spec: Checks): boolean {
  return allChecks(spec).some((check) => headersOf(check).some(([, value]) => value === HIDDEN_HEADER));
}

/**
 * Restores the hidden values of an instance that was read and is being written back. A hidden value without a stored one stays, and is
 * refused later.
 */
export function withStoredHeaders<Spec extends Checks>(spec: Spec, stored: Checks = {}): Spec {
  return mapHeaders(spec, (checkName, header, value) => {
    if (value !== HIDDEN_HEADER) return value;
    const check = allChecks(stored).find(({ name }) => name === checkName);
    return headersOf(check).find(([name]) => name === header)?.[1] ?? value;
  });
}
