import type { EventPage } from '@corral/api';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { StateFeed } from '../../core/feeds/state-feed.js';

/** The pages of one watcher. The next is read only when it has taken the last, so a slow watcher neither skips nor queues any. */
export class PageFeed extends StateFeed {
  #onTaken: (() => void) | undefined;

  async fill(pages: AsyncIterable<EventPage>): Promise<void> {
    try {
      for await (const page of pages) {
        await new Promise<void>((resolve) => {
          this.#onTaken = resolve;
          this.put({ revision: String(page.cursor), kind: 'page', text: JSON.stringify(page) });
        });
      }
      this.end(new DOMException('the watch has ended', 'AbortError'));
    } catch (error) {
      this.end(error);
    }
  }

  override since(): readonly FeedEvent[] {
    if (this.#onTaken === undefined) return [];
    this.#onTaken();
    this.#onTaken = undefined;
    return [this.event!];
  }
}
