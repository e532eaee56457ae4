import { type EffectiveDocument, ProblemError } from '@corral/api';
import type { FeedEvent } from '../../../core/feeds/feed.js';

/** What a key costs in the merged tree of a view, beyond its characters. */
const KEY_BYTES = 32;
/** Large configurations may take only this share of the limit, so that they never shut out an ordinary one. */
const LARGE_SHARE = 0.9;
const LARGE_BYTES_MIN = 256 * 1024;

interface Shared {
  readonly event: FeedEvent;
  readonly bytes: number;
  users: number;
}

/**
 * Keeps each distinct configuration once. Readers may name any profiles, so a thousand views can have the same text, and a few profiles in
 * any order make a thousand different ones. The total is therefore limited, and a view beyond the limit fails alone.
 */
export class SharedEvents {
  readonly #byText = new Map<string, Shared>();
  #bytes = 0;

  /** `makeRoom` closes the views that nobody reads. `onRefused` gets the reason of each refusal. */
  constructor(
    private readonly bytesMax: number,
    private readonly makeRoom: () => void,
    private readonly onRefused: (reason: string) => void,
  ) {}

  /** Returns the one event with this document, which stays until it is released. @throws ProblemError */
  take(document: EffectiveDocument): FeedEvent {
    // The text is built only after its size is known, because YAML's references can make it far larger than its source.
    const bytes = bytesOf(document);
    if (bytes > this.bytesMax / 2) this.#refuse();
    const text = JSON.stringify(document);
    let shared = this.#byText.get(text);
    if (shared === undefined) {
      const fits = (): boolean => this.#bytes + bytes <= this.bytesMax * (bytes < LARGE_BYTES_MIN ? 1 : LARGE_SHARE);
      if (!fits()) this.makeRoom();
      if (!fits()) this.#refuse();
      this.#bytes += bytes;
      this.#byText.set(
        text,
        (shared = { event: { revision: document.revision, kind: 'config', text }, bytes, users: 0 }),
      );
    }
    shared.users += 1;
    return shared.event;
  }

  release({ text }: FeedEvent): void {
    const shared = this.#byText.get(text)!;
    if ((shared.users -= 1) > 0) return;
    this.#byText.delete(text);
    this.#bytes -= shared.bytes;
  }

  #refuse(): never {
    const reason = `the configurations that are read at this platform would exceed its limit of ${Math.floor(this.bytesMax / 2 ** 20)} MiB; give its process a larger heap with --max-old-space-size`;
    this.onRefused(reason);
    throw new ProblemError('too-many-requests', reason);
  }
}

/** Estimates the heap that a value's text and tree take. One character beyond Latin-1 makes every character of the text take two bytes. */
function bytesOf(root: unknown): number {
  let [characters, keyCount, isWide] = [0, 0, false];
  const walk = (value: unknown): void => {
    if (typeof value === 'string') {
      characters += value.length;
      isWide ||= /[\u0100-\uffff]/.test(value);
    } else if (typeof value === 'object' && value !== null) {
      const keys = Array.isArray(value) ? undefined : Object.keys(value);
      const items: unknown[] = keys === undefined ? (value as unknown[]) : Object.values(value);
      keyCount += items.length;
      keys?.forEach(walk);
      items.forEach(walk);
    }
  };
  walk(root);
  return characters * (isWide ? 2 : 1) + keyCount * KEY_BYTES;
}
