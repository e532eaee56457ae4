import { attemptHttp } from '@corral/registry/internal';
import { type ActiveRoutes, tryActive } from '../duties/try-active.js';

interface ActiveRequest {
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number;
  readonly isRepeatable: boolean;
}

/** Sends an HTTP request to the active of a failover group. @throws what `tryActive` throws */
export function callActive<T>(
  routes: ActiveRoutes,
  group: string,
  send: (origin: string, signal: AbortSignal) => Promise<T>,
  { isRepeatable, ...call }: ActiveRequest,
): Promise<T> {
  return tryActive(
    routes,
    group,
    ({ address }, limits) => attemptHttp(`http://${address}`, () => send(`http://${address}`, limits.signal), limits),
    { ...call, mayRepeat: () => isRepeatable },
  );
}
