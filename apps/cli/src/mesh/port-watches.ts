/** What `corral run --mesh` finds out about its ports while it runs. The watch rejects when the signal aborts. */
import { backoffMs } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import type { HostPort } from './bootstrap-files.js';
import type { SidecarPort } from './free-ports.js';

const ANSWER_MS_MAX = 2_000;
const OWNER_PAUSES = { minMs: 50, maxMs: 500 };

export interface PortWatch {
  readonly clock: HostClock;
  /** Resolves if the address accepts a connection. */
  readonly connect: (address: HostPort, signal: AbortSignal) => Promise<unknown>;
  readonly signal: AbortSignal;
}

export interface ListenerPort extends SidecarPort {
  /** As Envoy lists it. */
  readonly name: string;
}

/**
 * Resolves with `undefined` once Envoy listens on all ports, or with one that another program has taken first. An open port alone proves
 * nothing: it may be that of an Envoy with another identity.
 */
export async function foreignPort(
  ports: readonly ListenerPort[],
  listeners: (signal: AbortSignal) => Promise<readonly string[]>,
  watch: PortWatch,
): Promise<ListenerPort | undefined> {
  const { clock, signal } = watch;
  const missing = async (): Promise<ListenerPort[] | undefined> => {
    const names = await listeners(clock.timeout(ANSWER_MS_MAX)).catch(() => undefined);
    return names && ports.filter(({ name }) => !names.includes(name));
  };
  for (let attempt = 0; ; attempt += 1) {
    const unbound = await missing();
    if (unbound?.length === 0) return undefined;
    for (const port of unbound ?? []) {
      // Envoy may have bound it between the question and the connection.
      if ((await accepts(port, watch)) && (await missing())?.includes(port) === true) return port;
    }
    await clock.sleep(backoffMs(attempt, OWNER_PAUSES), signal);
  }
}

export function accepts(address: HostPort, { clock, connect }: PortWatch): Promise<boolean> {
  return connect(address, clock.timeout(ANSWER_MS_MAX)).then(
    () => true,
    () => false,
  );
}
