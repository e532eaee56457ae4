import type { ServiceInstance } from '@corral/registry';

export const placesOf = ({ address, port, sslPort }: ServiceInstance): string[] =>
  [port, sslPort].flatMap((each) => (each === undefined ? [] : [`${address}:${each}`]));

/**
 * The vanished instances whose address and port another registration has now, as pods reuse them. An answer from there
 * proves nothing about them, and a call may reach the wrong service. One process may serve both, if its incarnation shows that.
 */
export function withReusedAddress(
  views: Iterable<{ readonly instances: readonly ServiceInstance[] }>,
): ServiceInstance[] {
  const all = [...views].flatMap(({ instances }) => instances);
  const vanished = new Map<string, ServiceInstance[]>();
  for (const instance of all.filter(({ preserved }) => preserved === true)) {
    for (const place of placesOf(instance)) vanished.set(place, [...(vanished.get(place) ?? []), instance]);
  }
  const reused = new Set<ServiceInstance>();
  for (const owner of all.filter(({ preserved }) => preserved !== true)) {
    for (const instance of placesOf(owner).flatMap((place) => vanished.get(place) ?? [])) {
      const isSameProcess = owner.incarnation !== undefined && owner.incarnation === instance.incarnation;
      if (!isSameProcess) reused.add(instance);
    }
  }
  return [...reused];
}
