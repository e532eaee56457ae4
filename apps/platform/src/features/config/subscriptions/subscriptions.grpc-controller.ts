import { type EffectiveDocument, type PreflightQuestion, ProblemError, type SoakQuestion } from '@corral/api';
import { CONFIG, invalidField, validateMessage } from '@corral/api/internal';
import { onceForEach } from '@corral/serving';
import { onAbort, unlessAborted } from '@corral/timing';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod, GrpcStreamCall } from '@nestjs/microservices';
import { type FeedEvent, sendFeed } from '../../../core/feeds/feed.js';
import type { OpenStream } from '../../../core/limits/open-streams.js';
import type { FeedState, Watcher } from '../../../core/operations/call.js';
import { encodeAnswer } from '../../../transport/grpc/encoded-messages.js';
import { GrpcCall } from '../../../transport/grpc/grpc-call.js';
import { Message } from '../../../transport/grpc/message.decorator.js';
import { firstMessage, messagesOf, StreamBrokenError } from '../../../transport/grpc/stream-aborts.js';
import { Serves } from '../../../transport/table-controller.js';
import type * as proto from '../dto/config.proto-types.js';
import { checkSubscriber } from './hosted-watch.js';
import { AppliedInput, ConfigWatchInput, SubscribeInput, TargetInput } from './inputs.js';
import { SubscriptionsService } from './subscriptions.service.js';
import { SUBSCRIPTIONS } from './subscriptions.table.js';

const SERVICE = CONFIG.grpcService!;

/** These methods are handwritten because a released `EffectiveConfig` has its values as a JSON text, and `Subscribe` streams both ways. */
@Controller()
export class SubscriptionsGrpcController {
  constructor(private readonly config: SubscriptionsService) {}

  @GrpcMethod(SERVICE, 'Get')
  @Serves(SUBSCRIPTIONS, 'effective')
  async get(@Message() target: TargetInput, @Ctx() call: GrpcCall): Promise<Buffer | proto.EffectiveConfig> {
    return effectiveMessageOf(await this.config.run(call, 'effective', target));
  }

  @GrpcMethod(SERVICE, 'Watch')
  @Serves(SUBSCRIPTIONS, 'watch')
  watch(@Message() { revision, target }: ConfigWatchInput, @Ctx() call: GrpcCall): Promise<void> {
    const encode = (event: FeedEvent): object => effectiveMessageOf({ event, isCurrent: !call.isStale });
    return this.config.run(call, 'watch', target, call.watcher(revision, encode));
  }

  @GrpcStreamCall(SERVICE, 'Subscribe')
  @Serves(SUBSCRIPTIONS, 'watch')
  subscribe(@Ctx() call: GrpcCall): Promise<void> {
    return call.whileOpen((open) => serveSubscription(call, open, this.config));
  }
}

/**
 * Serves a subscriber over gRPC. The subscriber receives configurations, acknowledges or rejects them, and leaves by closing its side of
 * the stream.
 */
async function serveSubscription(call: GrpcCall, open: OpenStream, config: SubscriptionsService): Promise<void> {
  const { signal } = open;
  const messages = messagesOf(call.stream);
  const first = await firstMessage(messages, signal);
  if (first.done === true) return;
  const { answersQuestions, host, incarnation, revision, target } = validateMessage(SubscribeInput, first.value);
  checkSubscriber(target.instance, 'target.instance');
  const subscriber = { ...target, incarnation };
  const receiveAcknowledgements = async (): Promise<void> => {
    for (;;) {
      const next = await unlessAborted(messages.next(), signal);
      if (next.done === true) return config.run(call, 'leave', subscriber);
      call.limit();
      // An acknowledgement waits for the end of an outage, because its failure would end a stream that still serves the last configuration.
      await call.untilConnected(signal);
      await config.run(call, 'acknowledge', { ...subscriber, ...validateMessage(AppliedInput, next.value).applied });
    }
  };
  const follow: Watcher['follow'] = async (feed, options) => {
    // The subscriber's record is lost with the session. Ending the stream makes the subscriber reconnect and report its state again.
    const stopListening = onAbort(options?.until, () =>
      open.abort(new ProblemError('ensemble-away', 'the session with the ensemble was lost; subscribe again')),
    );
    const encode = (event: FeedEvent): object =>
      questionMessageOf(event) ?? effectiveMessageOf({ event, isCurrent: !call.isStale });
    const sent = sendFeed(feed, call.stream, { from: undefined, encode, signal });
    await Promise.race([sent, receiveAcknowledgements()]).finally(() => {
      stopListening();
      open.abort(new StreamBrokenError());
    });
  };
  const watcher = { revision, follow };
  if (answersQuestions !== true) return config.run(call, 'watch', { ...subscriber, host, acknowledge: true }, watcher);
  if (incarnation === undefined) throw invalidField('incarnation', 'is missing: answers_questions requires it');
  return config.run(call, 'subscribe', { ...subscriber, incarnation, host }, watcher);
}

/** Returns the `EffectiveConfig` message of a state. A state is encoded only once for all callers. */
function effectiveMessageOf({ event, isCurrent }: FeedState): Buffer {
  return isCurrent ? encoded(event) : encodedStale(event);
}

/** Returns the message of a `soak` or `preflight` event, and `undefined` for a configuration. */
function questionMessageOf(event: FeedEvent): Buffer | proto.EffectiveConfig | undefined {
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
