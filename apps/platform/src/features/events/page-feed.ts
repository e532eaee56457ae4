import type { EventPage } from '@corral/api';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { StateFeed } from '../../core/feeds/state-feed.js';

/** The revision with which a watcher begins. None would ask for the whole state, which a log does not have. */
export const START = 'start';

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

  override since(revision: string | undefined): readonly FeedEvent[] {
    if (revision === undefined || this.#onTaken === undefined) return [];
    this.#onTaken();
    this.#onTaken = undefined;
    return [this.event!];
  }
}
