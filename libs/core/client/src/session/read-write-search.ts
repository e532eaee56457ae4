import type { BackoffLimits } from '@corral/primitives';
import type { ClientSettings } from '../options.js';
import type { HostAddress } from '../ports/transport.js';
import { sendFourLetterWord } from './four-letter-word.js';
import { HostRotation } from './server-choice.js';

/** The values of ZooKeeper's Java client: an ensemble may be without a quorum for long. */
const BACKOFF_LIMITS: BackoffLimits = { minMs: 100, maxMs: 60_000 };

/**
 * Looks for a server that accepts writes while the client is connected to a read-only one. Sends `isro` to one host after the other until one
 * answers `rw`.
 */
export class ReadWriteSearch {
  readonly #settings: ClientSettings;
  readonly #found: (address: HostAddress) => void;
  #stop: (() => void) | undefined;

  constructor(settings: ClientSettings, found: (address: HostAddress) => void) {
    this.#settings = settings;
    this.#found = found;
  }

  /** Runs until a server is found. */
  start(): void {
    this.stop();
    const { random, servers } = this.#settings;
    this.#next(new HostRotation(servers.hosts, random, BACKOFF_LIMITS));
  }

  stop(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  #next(hosts: HostRotation): void {
    const { timers } = this.#settings;
    const { address, delayMs } = hosts.next(false);
    const timer = timers.setTimeout(() => {
      this.#ask(address, hosts);
    }, delayMs);
    this.#stop = () => {
      timers.clearTimeout(timer);
    };
  }

  #ask(address: HostAddress, hosts: HostRotation): void {
    const { connectTimeoutMs: timeoutMs, timers, transport } = this.#settings;
    this.#stop = sendFourLetterWord({ transport, timers, address, timeoutMs }, 'isro', (answer) => {
      this.#stop = undefined;
      if (answer === 'rw') this.#found(address);
      else this.#next(hosts);
    });
  }
}
