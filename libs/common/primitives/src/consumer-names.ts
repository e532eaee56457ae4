/**
 * A process that only consumes often shares its name with replicas that serve calls. Their callers must not be given an instance without a
 * port, and it must not count for their minimum, so such processes are a service of their own. A grant on the name covers that service too,
 * so its suffix is one that no team gives to another service.
 */
const SUFFIX = '@consumers';

export const consumersServiceOf = (service: string): string => service + SUFFIX;

/** Reverses `consumersServiceOf`, and returns any other name unchanged. */
export const owningServiceOf = (name: string): string => (name.endsWith(SUFFIX) ? name.slice(0, -SUFFIX.length) : name);
