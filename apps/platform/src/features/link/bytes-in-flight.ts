import { HostClock } from '@corral/timing';
import { Injectable } from '@nestjs/common';

const BYTES_MAX = 32 * 1024 * 1024;
/** An answer stops counting after this time, so that a frozen process delays nobody for longer. */
const COUNTED_MS_MAX = 2000;

/**
 * Lets large answers leave a few at a time. If a thousand shared the network, each would take as long as all of them, and every process
 * would time out and ask again. A link that must wait is answered without its large news, and keeps its place meanwhile.
 */
@Injectable()
export class BytesInFlight {
  /** Each of these tries to answer its link. */
  readonly #waiting = new Set<() => void>();
  #bytes = 0;

  constructor(private readonly clock: HostClock) {}

  /** Returns whether a large answer may leave now. Otherwise `retry` is called, in the order of arrival, when one may. */
  admits(retry: () => void): boolean {
    if (this.#bytes < BYTES_MAX) return true;
    this.#waiting.add(retry);
    return false;
  }

  leave(retry: () => void): void {
    this.#waiting.delete(retry);
  }

  /** Counts an answer until the returned function is called. */
  add(bytes: number): () => void {
    let counted = bytes;
    const release = (): void => {
      this.clock.clearTimeout(timer);
      this.#bytes -= counted;
      counted = 0;
      for (const retry of this.#waiting) {
        if (this.#bytes >= BYTES_MAX) return;
        this.#waiting.delete(retry);
        retry();
      }
    };
    const timer = this.clock.background.setTimeout(release, COUNTED_MS_MAX);
    this.#bytes += bytes;
    return release;
  }
}
