import type { Address } from '@corral/run';
import { onAbort, withDeadline } from '@corral/timing';
import dns from 'node:dns';

/**
 * Limits a tool that looks a name up by itself. The time counts from the end of a lookup that the agent makes beside it. The tool gets no
 * last known address, so it never acts on a machine that has lost the name.
 */
export async function limitAfterLookup<T>(
  { host }: Address,
  deadline: Parameters<typeof withDeadline>[0],
  run: (limit: AbortSignal) => Promise<T>,
): Promise<T> {
  const late = new AbortController();
  const running = withDeadline(
    { timeoutMs: Infinity, signal: deadline.signal },
    (ended) => (onAbort(ended, () => late.abort(ended.reason)), run(late.signal)),
  );
  await Promise.race([running, new Promise((resolve) => dns.lookup(host, resolve))]);
  return withDeadline(deadline, (limit) => (onAbort(limit, () => late.abort(limit.reason)), running));
}
