import { onceForEach } from '@corral/serving';

/** The part of a call in which grpc-js 1.14 puts the header of a frame before a message. */
interface FramingCall {
  serializeMessage: (message: unknown) => Buffer;
}

/** A frame begins with a flag for compression and the length of its message. */
const HEADER_BYTES = 5;
/** Node takes a shorter buffer from its pool, which is cheaper than looking a frame up. */
const SHARED_BYTES_MIN = 4_096;

const frameOf = onceForEach((message: Buffer) => {
  const frame = Buffer.alloc(HEADER_BYTES + message.length);
  frame.writeUInt32BE(message.length, 1);
  message.copy(frame, HEADER_BYTES);
  return frame;
});

/**
 * Lets all calls that send the same large, encoded message share its frame. By itself, grpc-js allocates and copies one for each call. If
 * another version of grpc-js frames its messages elsewhere, this has no effect.
 */
export function shareFrames(call: object): void {
  const framing = (call as { readonly call?: Partial<FramingCall> }).call;
  if (framing?.serializeMessage !== undefined) framing.serializeMessage = serializeOnce;
}

function serializeOnce(this: FramingCall, message: unknown): Buffer {
  if (Buffer.isBuffer(message) && message.length >= SHARED_BYTES_MIN) return frameOf(message);
  return (Object.getPrototypeOf(this) as FramingCall).serializeMessage.call(this, message);
}
