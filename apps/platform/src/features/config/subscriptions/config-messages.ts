import type { EffectiveDocument } from '@corral/api';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import { onceForEach } from '../../../core/feeds/once-for-each.js';
import type { FeedState } from '../../../core/operations/call.js';
import { encodeAnswer } from '../../../transport/grpc/encoded-messages.js';
import type * as proto from '../dto/config.proto-types.js';

/** Returns the `EffectiveConfig` message of a state. A current state is encoded only once for all callers. */
export function effectiveMessageOf({ event, isCurrent }: FeedState): Buffer | proto.EffectiveConfig {
  return isCurrent ? encoded(event) : { ...effectiveOf(event), stale: true };
}

const encoded = onceForEach((event: FeedEvent) => encodeAnswer('/corral.config.v1.Config/Watch', effectiveOf(event)));

function effectiveOf({ text }: FeedEvent): proto.EffectiveConfig {
  const { values, documents, ...revisions } = JSON.parse(text) as EffectiveDocument;
  return {
    ...revisions,
    valuesJson: JSON.stringify(values),
    documents: documents.map(({ name, format, content }) => ({ name, format, content })),
    stale: false,
  };
}
