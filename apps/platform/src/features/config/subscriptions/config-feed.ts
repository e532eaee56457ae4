import type { ConfigSnapshot } from '@corral/live-config';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import { StateFeed } from '../../../core/feeds/state-feed.js';
import { effectiveDocument } from './effective-document.js';

/** What one target sees, kept up to date by one subscription. A change is always told whole: half a release is none. */
export class ConfigFeed extends StateFeed {
  /** Whether the ensemble has lost what is shown. */
  get isStale(): boolean {
    return false;
  }

  /** Takes what the subscription tells. */
  accept(snapshot: ConfigSnapshot): void {
    this.put(eventOf(snapshot));
  }
}

export function eventOf(snapshot: ConfigSnapshot): FeedEvent {
  const document = effectiveDocument(snapshot);
  return { revision: document.revision, kind: 'config', text: JSON.stringify(document) };
}
