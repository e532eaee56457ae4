import { onceForEach } from '@corral/serving';
import { createHash } from 'node:crypto';
import type { Feed, FeedEvent } from '../../core/feeds/feed.js';
import { SHARED_BYTES_MIN } from '../../core/limits/unread-bytes.js';

/** These events change no revision, and their feed hands each out once. */
const QUESTIONS: readonly string[] = ['soak', 'preflight'];
const SEPARATOR = '~';
const NO_NEWS: readonly LinkNews[] = [];

/** A delta makes its text anew for each reader. */
const contentOf = onceForEach(({ kind, text }: FeedEvent): Omit<LinkNews, 'revision'> => ({
  kind,
  data: text.length < SHARED_BYTES_MIN ? text : Buffer.from(text),
}));
const hashOf = onceForEach(({ text }: FeedEvent) => createHash('sha256').update(text).digest('hex').slice(0, 12));

/** An event with a revision of the link. Its JSON is a buffer if it is large, which all links then share. */
export interface LinkNews {
  readonly kind: string;
  readonly revision: string;
  readonly data: Buffer | string;
}

/** Returns the revision of the feed in a revision of the link. */
export const feedRevisionIn = (revision: string | undefined): string | undefined =>
  revision?.includes(SEPARATOR) === true ? revision.split(SEPARATOR, 1)[0] : revision;

const NO_SOAKS = hashOf({ revision: '', kind: 'soak', text: JSON.stringify({ soaks: [] }) });

/** Whether the last that a subscriber with this revision was told of soak times is that it has none to measure. */
export const hasNoSoaks = (revision: string | undefined): boolean => revision?.split(SEPARATOR)[1] === NO_SOAKS;

export type ReadFeed = Pick<Feed, 'isStale' | 'since'>;

/**
 * Reads a feed in a way that can be repeated, because an answer may be lost. A revision of the link is that of the feed, followed by a hash
 * of the last question of each kind. So every platform can tell which questions a process has.
 */
export class FeedCursor {
  /** The last question of each kind, until a message shows that it has arrived. */
  readonly #questions: ({ readonly event: FeedEvent; readonly hash: string } | undefined)[] = [];

  constructor(
    readonly feed: ReadFeed,
    /** While this is true, the whole state is sent even to a process that has its revision. */
    public isResendDue: boolean,
  ) {}

  since(seen: string | undefined): readonly LinkNews[] {
    let next = this.feed.since(this.isResendDue ? undefined : feedRevisionIn(seen));
    if (next.length === 0 && this.#questions.length === 0) return NO_NEWS;
    const steps = seen?.split(SEPARATOR) ?? [];
    const events: LinkNews[] = [];
    const add = (event: FeedEvent): void => void events.push({ ...contentOf(event), revision: steps.join(SEPARATOR) });
    for (; next.length > 0; next = this.feed.since(steps[0])) {
      for (const event of next) {
        const index = QUESTIONS.indexOf(event.kind);
        steps[0] = event.revision;
        if (index < 0) add(event);
        else this.#questions[index] = { event, hash: hashOf(event) };
      }
    }
    this.#questions.forEach((question, index) => {
      if (question === undefined || question.hash === steps[index + 1])
        return void (this.#questions[index] = undefined);
      steps[index + 1] = question.hash;
      add(question.event);
    });
    return events;
  }
}
