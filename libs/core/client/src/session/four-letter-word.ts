import type { Timers } from '@corral/timing';
import type { HostAddress, Transport } from '../ports/transport.js';

export interface FourLetterWordOptions {
  readonly transport: Transport;
  readonly timers: Timers;
  readonly address: HostAddress;
  /** Covers connecting and the answer. */
  readonly timeoutMs: number;
  /** How much of the answer to read. Default: two letters. */
  readonly sizeBytesMax?: number;
}

const ANSWER_SIZE_BYTES = 2;

/**
 * Sends a four-letter word on a connection of its own. `answered` is called once, with the start of the answer, or with `undefined`
 * if there is none. The returned function cancels, without a call.
 */
export function sendFourLetterWord(
  { address, sizeBytesMax = ANSWER_SIZE_BYTES, timeoutMs, timers, transport }: FourLetterWordOptions,
  word: string,
  answered: (answer: string | undefined) => void,
): () => void {
  let heard = Buffer.alloc(0);
  const stop = (): void => {
    timers.clearTimeout(timer);
    channel.destroy();
  };
  const finish = (answer: string | undefined): void => {
    stop();
    answered(answer);
  };
  const channel = transport.connect(address, {
    onOpened: () => channel.write(Buffer.from(word, 'ascii')),
    onBytes: (chunk) => {
      heard = Buffer.concat([heard, chunk]);
      if (heard.length >= sizeBytesMax) finish(heard.toString('ascii', 0, sizeBytesMax));
    },
    onDrained: () => undefined,
    onClosed: () => {
      finish(heard.length < ANSWER_SIZE_BYTES ? undefined : heard.toString('ascii'));
    },
  });
  const timer = timers.setTimeout(() => {
    finish(undefined);
  }, timeoutMs);
  return stop;
}
