import type { ConfigSnapshot } from '@corral/live-config';
import { ConfigFeed } from './config-feed.js';

/** The feed of one new subscriber. It shows a fallback, and follows the shared feed from its next change or `catchUp` on. */
export class FallbackFeed extends ConfigFeed {
  readonly #shared: ConfigFeed;
  readonly close: () => void;

  constructor(fallback: ConfigSnapshot, shared: ConfigFeed) {
    super();
    this.#shared = shared;
    this.accept(fallback);
    this.close = shared.onChange({ changed: () => this.catchUp(), ended: (reason) => this.end(reason) });
  }

  catchUp(): void {
    this.put(this.#shared.event!);
  }
}
