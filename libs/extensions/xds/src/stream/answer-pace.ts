import { RateLimiter } from '@corral/serving';
import type { DiscoveryMessage } from './proxy-request.js';

/** A busy mesh changes less often; a proxy that is slowed down gets several changes in one answer. */
const MESSAGES = { perSecondMax: 100, atOnceMax: 500 };
/** Each rejection is shown to operators, which costs the ensemble a write. */
const REJECTIONS = { perSecondMax: 1, atOnceMax: 10 };

const STREAM = 'stream';

/**
 * How fast the messages of one proxy are taken. One that asks or rejects in a loop is read more slowly; its stream stays open, and no other proxy
 * waits for it. Time comes from outside.
 */
export class AnswerPace {
  readonly #messages = new RateLimiter(MESSAGES.perSecondMax, MESSAGES.atOnceMax);
  readonly #rejections = new RateLimiter(REJECTIONS.perSecondMax, REJECTIONS.atOnceMax);

  /** Returns 0 when the message may be handled, or how many milliseconds to wait before the next try. */
  take({ errorDetail }: Pick<DiscoveryMessage, 'errorDetail'>, nowMs: number): number {
    return (errorDetail ? this.#rejections : this.#messages).take(STREAM, nowMs);
  }
}
