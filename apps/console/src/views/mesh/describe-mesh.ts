import type { ProxyStatus, ServicePolicy } from '../../common/api/types.js';

/** A problem that one or more proxies have. */
export interface MeshProblem {
  readonly title: string;
  readonly cause: string;
}

/** Rejections and missing certificates. Proxies with the same cause share an entry, and the largest group comes first. */
export function describeProblems(proxies: readonly ProxyStatus[]): readonly MeshProblem[] {
  const groups = new Map<string, { readonly what: string; readonly cause: string; readonly ids: string[] }>();
  const add = (id: string, what: string, cause: string): void => {
    const key = `${what}\n${cause}`;
    const group = groups.get(key) ?? { what, cause, ids: [] };
    groups.set(key, group);
    group.ids.push(id);
  };
  for (const { certificateError, id, rejection } of proxies) {
    if (rejection !== undefined) add(id, `Release ${rejection.release} is rejected by`, rejection.error);
    if (certificateError !== undefined) add(id, 'No certificate is issued to', certificateError);
  }
  return [...groups.values()]
    .sort((a, b) => b.ids.length - a.ids.length)
    .map(({ cause, ids: [first = '', ...others], what }) => ({
      title: `${what} ${first}${others.length > 0 ? ` and ${others.length} more` : ''}`,
      cause,
    }));
}

/** The callers and requests that a rule matches. */
export function describeRule({ from = [], methods, paths, plaintext }: ServicePolicy['deny'][number]): string {
  const services = from.map((service) => (service === '*' ? 'any service' : service));
  const callers = [...services, ...(plaintext === true ? ['callers without an identity'] : [])];
  const requests = [methods?.join(', '), paths?.join(', ')].filter((part) => part !== undefined);
  return `${callers.join(', ') || 'any caller'}${requests.length > 0 ? `: ${requests.join(' ')}` : ''}`;
}
