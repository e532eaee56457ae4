import type { EffectiveDocument } from '@corral/api';
import type { ConfigSnapshot } from '@corral/live-config';
import type { EffectiveConfig } from '@corral/live-config/internal';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import { StateFeed } from '../../../core/feeds/state-feed.js';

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

/** The document for a configuration. */
export function effectiveDocument({ release, defaultsRelease, values, documents }: EffectiveConfig): EffectiveDocument {
  const list = [...documents.values()].map(({ name, format, content, value, inheritedSpellings }) => ({
    name,
    format,
    content,
    value,
    ...(inheritedSpellings && { inheritedSpellings }),
  }));
  return { revision: `${release}.${defaultsRelease}`, release, defaultsRelease, values, documents: list };
}
