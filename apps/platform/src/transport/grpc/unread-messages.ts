import type { sendUnaryData, UntypedServiceImplementation } from '@grpc/grpc-js';
import { SHARED_BYTES_MIN, type UnreadBytes } from '../../core/limits/unread-bytes.js';
import { streamOf } from './caller-session.js';
import { shareFrames } from './shared-frames.js';

type Method = UntypedServiceImplementation[string];
/** The signature of a method of any kind. Methods that stream get no callback. */
type AnyMethod = (call: { write?(message: unknown): boolean }, done?: sendUnaryData<unknown>) => void;

/** Shorter answers are not counted, because the limit on streams already bounds their memory. */
const COUNTED_BYTES_MIN = 1_024;

/**
 * Wraps methods so that their answers count as unread until the caller has received them. A large, encoded answer counts once for all
 * callers that share it.
 */
export function countingUnread(
  methods: UntypedServiceImplementation,
  unread: UnreadBytes,
): UntypedServiceImplementation {
  return Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, counting(method, unread)]));
}

function counting(method: Method, unread: UnreadBytes): Method {
  const run = method as AnyMethod;
  const counted: AnyMethod = (call, done) => {
    if (call.write !== undefined) {
      const write = call.write.bind(call);
      call.write = (message) => {
        // Most messages of a stream are small changes, for which looking for a shared frame costs more than it saves.
        if (isShared(message)) shareFrames(call);
        const takesMore = write(message);
        if (streamOf(call).writableNeedDrain) count(call, 'drain', unread, message);
        return takesMore;
      };
    }
    run(
      call,
      done &&
        ((...answer) => {
          done(...answer);
          count(call, 'close', unread, answer[1]);
        }),
    );
  };
  return counted as Method;
}

const isShared = (message: unknown): message is Buffer =>
  Buffer.isBuffer(message) && message.length >= SHARED_BYTES_MIN;

function count(call: object, taken: 'close' | 'drain', unread: UnreadBytes, message: unknown): void {
  const stream = streamOf(call);
  const { session, writableLength: bytes } = stream;
  if (session === undefined || bytes < COUNTED_BYTES_MIN) return;
  if (isShared(message)) unread.hold(session, message);
  else unread.written(session, bytes);
  const release = (): void => {
    stream.off('close', release).off('drain', release);
    if (isShared(message)) unread.release(session, message);
    else unread.read(session, bytes);
  };
  stream.once('close', release);
  if (taken === 'drain') stream.once('drain', release);
}
