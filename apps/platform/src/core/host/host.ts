import type { Transport } from '@corral/client';
import type { sendFourLetterWord } from '@corral/net';
import type { Probes } from '@corral/registry/internal';
import type { HostClock } from '@corral/timing';
import type { Duplex } from 'node:stream';
import type { Worker, WorkerOptions } from 'node:worker_threads';
import type { Registry } from 'prom-client';

/** Time, chance and outgoing connections: what a platform needs from its machine. `TestPlatform` simulates it. Also a token for injection. */
export abstract class Host {
  abstract readonly clock: HostClock;
  /** How clients reach the ensemble, and the source of their ids. By default: sockets, and strong random numbers. */
  abstract readonly ensemble?: { readonly transport: Transport; readonly random: () => number };
  abstract readonly probes: Probes;
  abstract readonly askMember: typeof sendFourLetterWord;
  /** Asks the gates of rollouts. */
  abstract readonly fetch: typeof fetch;
  /** Connects to the receiver of a webhook. By default: a socket. */
  abstract readonly connect?: (url: URL) => Duplex;
  /** Adds the figures of the process. */
  abstract readonly collectMetrics: (register: Registry) => void;
  abstract readonly startThread: (file: URL, options: WorkerOptions) => Worker;
}
