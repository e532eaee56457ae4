import { ProblemError } from '@corral/api';
import { invalidField, validateMessage } from '@corral/api/internal';
import { onAbort, unlessAborted } from '@corral/timing';
import { type FeedEvent, sendFeed } from '../../../core/feeds/feed.js';
import type { OpenStream } from '../../../core/limits/open-streams.js';
import type { Watcher } from '../../../core/operations/call.js';
import type { GrpcCall } from '../../../transport/grpc/grpc-call.js';
import { firstMessage, messagesOf, StreamBrokenError } from '../../../transport/grpc/stream-aborts.js';
import { effectiveMessageOf, questionMessageOf } from './config-messages.js';
import { checkSubscriber } from './hosted-watch.js';
import { AppliedInput, SubscribeInput } from './inputs.js';
import type { SubscriptionsService } from './subscriptions.service.js';

/**
 * Serves a subscriber over gRPC. The subscriber receives configurations, acknowledges or rejects them, and leaves by closing its side of
 * the stream.
 */
export async function serveSubscription(call: GrpcCall, open: OpenStream, config: SubscriptionsService): Promise<void> {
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
