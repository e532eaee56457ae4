/** The domain of Consul's DNS interface. */
export const CONSUL_DOMAIN = 'consul';

/** One way to read a name: both tags and services may have dots. */
export interface ConsulReading {
  readonly name: string;
  readonly tag: string | undefined;
}

/**
 * Reads the labels before the domain, in lower case: `[TAG.]NAME.service[.DATACENTER]`, or `_NAME._TAG[.service][.DATACENTER]` as in
 * RFC 2782, where the tag `tcp` is none. The longest name comes first.
 */
export function consulReadings(labels: readonly string[], datacenter: string): ConsulReading[] {
  const local = labels.at(-1) === datacenter ? labels.slice(0, -1) : labels;
  const rest = local.at(-1) === 'service' ? local.slice(0, -1) : local;
  if (rest.length === 2 && rest.every((label) => label.startsWith('_')))
    return [{ name: rest[0]!.slice(1), tag: rest[1] === '_tcp' ? undefined : rest[1]!.slice(1) }];
  if (rest === local) return [];
  return rest.map((_label, start) => ({
    name: rest.slice(start).join('.'),
    tag: start === 0 ? undefined : rest.slice(0, start).join('.'),
  }));
}

/** Whether the name only has names below it. Resolvers take "no such name" to deny those too (RFC 8020). */
export function isConsulParent(labels: readonly string[], datacenter: string): boolean {
  const local = labels.at(-1) === datacenter ? labels.slice(0, -1) : labels;
  return /^(?:|service|addr|_[^.]+(?:\.service)?)$/.test(local.join('.'));
}
