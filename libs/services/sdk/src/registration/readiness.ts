import type { ServerActivity } from '../lifecycle/server-activity.js';
import type { ConnectionStatus } from '../ports/ports.js';
import type { Registrar } from './registrar.js';

export interface ReadinessOptions {
  /**
   * Whether an instance that starts during an outage of Corral stays unready until it is registered. A rolling update then waits, instead
   * of stopping the only instances that callers know. Give `false` for a service that is reached without Corral, as through an Ingress.
   */
  readonly requireRegistration?: boolean | undefined;
}

/** The answer to a readiness probe. */
export interface Readiness {
  /** The HTTP status for the probe. */
  readonly status: 200 | 503;
  /** Why the instance gets no calls. */
  readonly reason?: string;
}

interface ReadinessFacts {
  readonly connection: ConnectionStatus;
  readonly activity: Pick<ServerActivity, 'isAnsweringCheck'>;
  readonly registrar: Pick<Registrar, 'isOnlyConsumer' | 'notServingReason' | 'registration' | 'state'>;
}

/** Returns why the instance is not ready, or `undefined` if it is. */
export function notReadyReason(
  { activity, connection, registrar }: ReadinessFacts,
  requireRegistration: boolean,
): string | undefined {
  if (connection.refusal !== undefined) return connection.refusal;
  // Corral's own check may probe the readiness, and could never pass if it had to have passed before.
  if (activity.isAnsweringCheck) return undefined;
  const isMissing =
    requireRegistration &&
    registrar.state !== 'none' &&
    !registrar.isOnlyConsumer &&
    registrar.registration === undefined;
  return registrar.notServingReason ?? (isMissing ? 'it is not registered, because Corral is unreachable' : undefined);
}
