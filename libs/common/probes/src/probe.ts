import type { LookupFunction } from 'node:net';

/** One health check. Resolves if the target is healthy, and rejects with the cause otherwise. The signal aborts at the timeout. */
export type Probe = (signal: AbortSignal) => Promise<unknown>;

export interface TcpTarget {
  /** Default: 127.0.0.1. */
  readonly host?: string;
  readonly port: number;
  /** Resolves `host` if it is a name. Default: the system's resolver. */
  readonly lookup?: LookupFunction | undefined;
  /** An HTTP or gRPC probe calls this once it has a connection. A later failure is then not the fault of the network. */
  readonly onConnect?: (() => void) | undefined;
  /** The kernel completes connections for a program that only listens. With this, a TCP probe also waits until the program closes its side. */
  readonly untilAccepted?: boolean | undefined;
}

/** The target answered, with an HTTP or gRPC status that is not healthy. */
export class UnhealthyStatusError extends Error {
  override readonly name = 'UnhealthyStatusError';
  readonly status: number | string;

  constructor(target: string, status: number | string) {
    super(`${target} answered with status ${status}`);
    this.status = status;
  }
}

export const addressOf = ({ host = '127.0.0.1', port }: TcpTarget): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
