import { validateMessage } from '@corral/api/internal';
import { type HostClock, unlessAborted } from '@corral/timing';
import { once } from 'node:events';
import type { ServerHttp2Session } from 'node:http2';
import type { OpenStream } from '../../core/limits/open-streams.js';
import { sessionOf } from '../../transport/grpc/caller-session.js';
import type { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { firstMessage, messagesOf, StreamBrokenError } from '../../transport/grpc/stream-aborts.js';
import { RegisterInput } from './dto/registry.input.js';
import { heartbeatIntervalMs } from './heartbeat-interval.js';
import type { HeldRegistration } from './held-registration.js';
import type { InstanceLeases } from './instance-leases.js';
import { registerResponseOf, withoutAnswerFields } from './registry-messages.js';

/** If a call was cut off, its cancellation is reported within this time after its stream has ended. */
const CUT_OFF_MS = 50;

/**
 * Keeps an instance registered for as long as its stream is open. If the caller ends the stream, the instance is deregistered. If the
 * stream breaks or the platform stops, the lease continues, and the caller can resume it by its id on a new stream, at any platform.
 */
export async function serveRegistration(call: GrpcCall, open: OpenStream, leases: InstanceLeases): Promise<void> {
  const { clock, stream } = call;
  const { signal } = open;
  const messages = messagesOf(stream);
  let next = await firstMessage(messages, signal);
  if (next.done === true) return;
  const held = await leases.hold(call, inputOf(next.value));
  const stopRenewing = renewEvery(held, sessionOf(stream), clock, (error) => open.abort(error));
  try {
    for (;;) {
      if (!stream.write(registerResponseOf(held.lease))) await unlessAborted(once(stream, 'drain'), signal);
      next = await unlessAborted(messages.next(), signal);
      if (next.done === true) break;
      call.limit();
      await held.change(inputOf(next.value));
    }
    // The stream of a call that is cut off ends too, and is marked as cancelled only afterwards.
    await clock.sleep(CUT_OFF_MS);
    if (stream.cancelled || signal.aborted) throw new StreamBrokenError();
    await held.end();
  } finally {
    stopRenewing();
  }
}

function inputOf(message: object): RegisterInput {
  return validateMessage(RegisterInput, withoutAnswerFields(message));
}

/**
 * Renews the lease whenever the caller answers a ping. An open stream is not enough, because a vanished host or a hung process does not
 * close its stream.
 */
function renewEvery(
  held: HeldRegistration,
  session: ServerHttp2Session,
  clock: HostClock,
  lost: (error: Error) => void,
): () => void {
  const answered = (error: Error | null): void => {
    if (error === null) held.renew().catch(lost);
  };
  const ping = (): void => {
    if (!session.destroyed) session.ping(answered);
  };
  return clock.every(heartbeatIntervalMs(held.lease.ttlMs), ping);
}
