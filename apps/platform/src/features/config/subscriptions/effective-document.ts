import type { EffectiveDocument } from '@corral/api';
import type { EffectiveConfig } from '@corral/live-config/internal';

/** The document for a configuration. */
export function effectiveDocument({ release, defaultsRelease, values, documents }: EffectiveConfig): EffectiveDocument {
  const list = [...documents.values()].map(({ name, format, content, value }) => ({ name, format, content, value }));
  return { revision: `${release}.${defaultsRelease}`, release, defaultsRelease, values, documents: list };
}
