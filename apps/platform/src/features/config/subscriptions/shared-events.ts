import { ProblemError } from '@corral/api';
import type { FeedEvent } from '../../../core/feeds/feed.js';

/**
 * Keeps each distinct configuration once. Readers may name any profiles, so a thousand views can have the same text, and a few profiles in
 * any order make a thousand different ones. The total is therefore limited, and a view beyond the limit fails alone.
 */
export class SharedEvents {
  readonly #byText = new Map<string, { readonly event: FeedEvent; users: number }>();
  #characters = 0;

  /** `makeRoom` closes the views that nobody reads. */
  constructor(
    private readonly charactersMax: number,
    private readonly makeRoom: () => void,
  ) {}

  /** Returns the one event with this text, which stays until it is released. @throws ProblemError */
  take(event: FeedEvent): FeedEvent {
    const { text } = event;
    const known = this.#byText.get(text);
    if (known !== undefined) {
      known.users += 1;
      return known.event;
    }
    const fits = (): boolean => this.#characters + text.length <= this.charactersMax;
    if (!fits()) this.makeRoom();
    if (!fits())
      throw new ProblemError(
        'too-many-requests',
        `the configurations that are read at this platform would exceed its limit of ${Math.floor(this.charactersMax / 2 ** 20)} MiB; give its process a larger heap with --max-old-space-size`,
      );
    this.#characters += text.length;
    this.#byText.set(text, { event, users: 1 });
    return event;
  }

  release({ text }: FeedEvent): void {
    const known = this.#byText.get(text)!;
    if ((known.users -= 1) > 0) return;
    this.#byText.delete(text);
    this.#characters -= text.length;
  }
}
