/** The parts of Envoy's messages that several resources have, as protobuf's JSON writes them. */

/** A message in protobuf's JSON form: field names in camel case, and `@type` in an `Any`. */
export type Message = Readonly<Record<string, unknown>>;

const TYPES = 'type.googleapis.com/';

/** An `Any` with a message of this type. */
export function anyOf(type: string, message: Message): Message {
  return { '@type': `${TYPES}${type}`, ...message };
}

/** An `Any` with a message of this type in which no field is set. The type need not be known to the encoder. */
export function emptyAny(type: string): Message {
  return { type_url: `${TYPES}${type}`, value: new Uint8Array() };
}

/** A `Duration`. */
export function duration(ms: number): Message {
  return { seconds: Math.floor(ms / 1000), nanos: Math.round((ms % 1000) * 1_000_000) };
}

/** A `FractionalPercent`, to a ten-thousandth of a percent. */
export function fraction(percent: number): Message {
  return { numerator: Math.round(percent * 10_000), denominator: 'MILLION' };
}

/** A number in a message of its own, which tells 0 from "not set"; nothing for nothing. */
export function wrapped(value: number | undefined): Message | undefined {
  return value === undefined ? undefined : { value };
}

/** Says that a resource comes over the same stream. */
export const FROM_THIS_SERVER: Message = { ads: {}, resourceApiVersion: 'V3' };

/** The message without the fields that are `undefined`. */
export function given(message: Message): Message {
  return Object.fromEntries(Object.entries(message).filter(([, value]) => value !== undefined));
}

/** Who reads a resource: Envoy, or a program with proxyless gRPC, which rejects what it does not implement. */
export type Reader = 'envoy' | 'grpc';
