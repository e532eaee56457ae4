import { attemptHttp } from '@corral/registry/internal';
import { type ActiveRoutes, tryActive } from '../duties/try-active.js';

interface ActiveRequest {
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number | undefined;
  /** The address of an active does not say whether it has TLS, so its caller does. */
  readonly scheme?: string | undefined;
  readonly isRepeatable: boolean;
}

/** Sends an HTTP request to the active of a failover group. @throws what `tryActive` throws */
export function callActive<T>(
  routes: ActiveRoutes,
  group: string,
  send: (origin: string, signal: AbortSignal) => Promise<T>,
  { isRepeatable, scheme = 'http', ...call }: ActiveRequest,
): Promise<T> {
  return tryActive(
    routes,
    group,
    ({ address }, limits) =>
      attemptHttp(`${scheme}://${address}`, () => send(`${scheme}://${address}`, limits.signal), limits),
    { ...call, mayRepeat: () => isRepeatable },
  );
}
