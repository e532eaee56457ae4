import type { Client } from '@corral/client';
import { encodeUser, type NameUser, type UsedName, useName } from '@corral/recipes/internal';
import { createHash } from 'node:crypto';
import { StateFeed } from '../../core/feeds/state-feed.js';

/** Lists one user of a name until it is closed, and follows all its users. The replicas of a service at this platform share it. */
export class NameFeed extends StateFeed {
  watcherCount = 0;
  readonly #closed = new AbortController();

  /** Runs until the feed is closed or has failed, and never rejects. */
  async drive(client: Client, used: UsedName, user: NameUser): Promise<void> {
    try {
      for await (const users of useName(client, used, user, this.#closed.signal)) {
        const revision = createHash('sha256').update(users.map(encodeUser).sort().join('/')).digest('hex').slice(0, 16);
        this.put({ revision, kind: 'full', text: JSON.stringify({ users }) });
      }
      this.end(new DOMException('the watch has ended', 'AbortError'));
    } catch (error) {
      this.end(error);
    }
  }

  close(): void {
    this.#closed.abort();
  }
}
