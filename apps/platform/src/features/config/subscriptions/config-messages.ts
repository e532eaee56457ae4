import type { EffectiveDocument, PreflightQuestion, SoakQuestion } from '@corral/api';
import { onceForEach } from '@corral/serving';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import type { FeedState } from '../../../core/operations/call.js';
import { encodeAnswer } from '../../../transport/grpc/encoded-messages.js';
import type * as proto from '../dto/config.proto-types.js';

/** Returns the `EffectiveConfig` message of a state. A state is encoded only once for all callers. */
export function effectiveMessageOf({ event, isCurrent }: FeedState): Buffer {
  return isCurrent ? encoded(event) : encodedStale(event);
}

/** Returns the message of a `soak` or `preflight` event, and `undefined` for a configuration. */
export function questionMessageOf(event: FeedEvent): Buffer | proto.EffectiveConfig | undefined {
  if (event.kind === 'soak') return { soak: JSON.parse(event.text) as SoakQuestion };
  return event.kind === 'preflight' ? encodedPreflight(event) : undefined;
}

const encodedPreflight = onceForEach(({ text }: FeedEvent) => {
  const { config, id } = JSON.parse(text) as PreflightQuestion;
  return encodeAnswer('/corral.config.v1.Config/Watch', { preflight: { id, config: messageOf(config) } });
});

const encoded = onceForEach((event: FeedEvent) => encodeAnswer('/corral.config.v1.Config/Watch', effectiveOf(event)));

const encodedStale = onceForEach((event: FeedEvent) =>
  encodeAnswer('/corral.config.v1.Config/Watch', { ...effectiveOf(event), stale: true }),
);

function effectiveOf({ text }: FeedEvent): proto.EffectiveConfig {
  return messageOf(JSON.parse(text) as EffectiveDocument);
}

function messageOf({ values, documents, ...revisions }: EffectiveDocument): proto.EffectiveConfig {
  return {
    ...revisions,
    valuesJson: JSON.stringify(values),
    documents: documents.map(({ name, format, content }) => ({ name, format, content })),
    stale: false,
  };
}
