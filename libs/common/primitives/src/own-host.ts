/** Members and clients must name a machine alike, or an evacuation would not find all that runs on it. */

/** The part of Node's `networkInterfaces()` that is used here. */
type NetworkInterfaces = Readonly<Record<string, readonly { address: string; internal: boolean }[] | undefined>>;

/** Returns the name of a machine. In a container, `CORRAL_HOST_NAME` gives the node's name. */
export function hostNameIn(variables: Readonly<Record<string, string | undefined>>, systemName: () => string): string {
  return variables['CORRAL_HOST_NAME'] || systemName();
}

/** Returns the addresses by which other machines may know this one, which excludes loopback and link-local addresses. */
export function reachableAddresses(listInterfaces: () => NetworkInterfaces): string[] {
  try {
    return Object.values(listInterfaces())
      .flatMap((entries) => entries ?? [])
      .filter(({ address, internal }) => !internal && !/^(?:fe80:|169\.254\.)/i.test(address))
      .map(({ address }) => address);
  } catch {
    // A sandbox, such as systemd's RestrictAddressFamilies, may forbid the query.
    return [];
  }
}
