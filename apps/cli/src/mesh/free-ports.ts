import { backoffMs, describeError, describeSystemError, errorCodeOf } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6 } from 'node:net';
import { CommandFailedError, ExitCode } from '../command.js';
import type { HostPort } from './bootstrap-files.js';

/** A port of a sidecar. */
interface SidecarPort extends HostPort {
  /** The option that sets it. */
  readonly flag: string;
}

/**
 * Envoy binds its ports only when a platform has answered, and merely logs a failure. If another sidecar holds a port, that one would pass the
 * health check, be registered, and carry the program's calls under its own identity. So a run holds the UDP port of each number as a lock, which
 * has the scope of the TCP port and ends with the process. Resolves with the function that releases them. @throws CommandFailedError
 */
export async function reservePorts(ports: readonly SidecarPort[]): Promise<() => void> {
  const locks: { close(): unknown }[] = [];
  const release = (): void => locks.forEach((lock) => lock.close());
  for (const { flag, host, port } of ports) {
    const lock = createSocket(isIPv6(host) ? 'udp6' : 'udp4').unref();
    locks.push(lock);
    try {
      // The lock first: the trial of a second run must not take the port from the first.
      await once(lock.bind({ address: host, port }), 'listening');
      await requireFree({ host, port });
    } catch (error) {
      release();
      const place = `${host}:${port}`;
      const reason = isLockTaken(error)
        ? `${place} is taken: another sidecar uses it, or a program has that UDP port`
        : (describeSystemError(error, place) ?? describeError(error));
      throw new CommandFailedError(`cannot start Envoy: ${reason}; change ${flag}`, {
        cause: error,
        exitCode: ExitCode.wrapperFailure,
      });
    }
  }
  return release;
}

const isLockTaken = (error: unknown): boolean =>
  errorCodeOf(error) === 'EADDRINUSE' && (error as NodeJS.ErrnoException).syscall === 'bind';

async function requireFree(address: HostPort): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(address), 'listening');
  await once(server.close(), 'close');
}

// What `corral run --mesh` finds out about its ports while it runs. The watch rejects when the signal aborts.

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
