import { ProblemError } from '@corral/api';
import { validateMessage } from '@corral/api/internal';
import { unlessAborted } from '@corral/client/internal';
import { type FeedEvent, sendFeed } from '../../../core/feeds/feed.js';
import type { OpenStream } from '../../../core/limits/open-streams.js';
import type { GrpcCall } from '../../../transport/grpc/grpc-call.js';
import { firstMessage, StreamBrokenError } from '../../../transport/grpc/stream-aborts.js';
import { effectiveMessageOf, feedTargetOf } from './config-messages.js';
import { checkSubscriber } from './hosted-watch.js';
import { AppliedInput, SubscribeInput } from './inputs.js';
import type { SubscriptionsService } from './subscriptions.service.js';

/** A subscriber over gRPC: it is sent configurations, says what came of them, and leaves by closing its side of the stream. */
export async function serveSubscription(call: GrpcCall, open: OpenStream, config: SubscriptionsService): Promise<void> {
  const { signal } = open;
  // Not `for await`: leaving that would destroy the call, and with it the status that tells why.
  const messages = call.stream[Symbol.asyncIterator]() as AsyncIterator<object>;
  const first = await firstMessage(messages, signal);
  if (first.done === true) return;
  const input = validateMessage(SubscribeInput, first.value);
  const { host, incarnation } = input;
  const target = feedTargetOf(input.target);
  checkSubscriber(target, 'target.instance');

  const hearAll = async (): Promise<void> => {
    const profiles = [...target.profiles];
    for (;;) {
      const next = await unlessAborted(messages.next(), signal);
      if (next.done === true) return config.leave(call, target, target.instanceId!, { incarnation, profiles });
      call.limit();
      // An acknowledgement waits for the end of an outage: its failure would end a stream that still serves.
      await call.untilConnected(signal);
      const { revision, error, harmful, unconfirmed } = validateMessage(AppliedInput, next.value).applied;
      const report = { revision, error, harmful, unconfirmed, profiles, incarnation };
      await config.acknowledge(call, target, target.instanceId!, report);
    }
  };

  await config.watch(
    call,
    target,
    { isResuming: input.revision !== undefined, incarnation, host },
    async ({ feed, isConnected, registration }) => {
      // The caller comes again, and is asked again for what the lost record said.
      const lost = (): void =>
        open.abort(new ProblemError('ensemble-away', 'the session with the ensemble was lost; subscribe again'));
      registration!.lost.addEventListener('abort', lost);
      if (registration!.lost.aborted) lost();
      const encode = (event: FeedEvent): object => effectiveMessageOf({ event, isCurrent: isConnected() });
      const sent = sendFeed(feed, call.stream, { from: undefined, encode, signal });
      await Promise.race([sent, hearAll()]).finally(() => open.abort(new StreamBrokenError()));
    },
  );
}
