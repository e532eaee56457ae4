import type { SoakQuestion } from '@corral/api';
import type { ChangeListener, HostedConnection, Questions } from '@corral/serving';
import type { Feed, FeedEvent } from '../../../core/feeds/feed.js';

export type Preflight = NonNullable<Questions['preflight']>;

/**
 * The feed of one subscriber that confirms soak times and answers preflights. It sends configurations, and between them the events `soak`
 * and `preflight`. Those events carry the revision of the preceding configuration, so that a watcher resumes correctly after any event.
 * Each event is handed out once.
 */
export class QuestionsFeed implements Feed {
  readonly #configs: Feed;
  readonly #load: (request: Preflight) => Promise<FeedEvent>;
  /** The newest unsent event of each kind. */
  readonly #due = new Map<string, FeedEvent>();
  #listener: ChangeListener | undefined;
  #soaks: string | undefined;
  #preflightId: string | undefined;

  constructor(configs: Feed, connection: HostedConnection, load: (request: Preflight) => Promise<FeedEvent>) {
    this.#configs = configs;
    this.#load = load;
    connection.onQuestions?.((questions) => this.#ask(questions));
  }

  get isStale(): boolean {
    return this.#configs.isStale ?? false;
  }

  ready(signal: AbortSignal): Promise<void> {
    return this.#configs.ready(signal);
  }

  since(revision: string | undefined): readonly FeedEvent[] {
    const configs = this.#configs.since(revision);
    const [due] = this.#due.values();
    if (configs.length > 0 || due === undefined || revision === undefined) return configs;
    this.#due.delete(due.kind);
    // Transports encode an event once for each object, so a preflight that subscribers share must stay the same object.
    return [due.revision === revision ? due : { ...due, revision }];
  }

  onChange(listener: ChangeListener): () => void {
    this.#listener = listener;
    const stop = this.#configs.onChange(listener);
    return () => {
      this.#listener = undefined;
      stop();
    };
  }

  #ask({ counts, preflight, soaks }: Questions): void {
    const text = JSON.stringify({
      soaks,
      ...(counts.length > 0 && { counts }),
    } satisfies SoakQuestion);
    if (text !== this.#soaks) this.#send({ revision: '', kind: 'soak', text: (this.#soaks = text) });
    if (preflight === undefined || preflight.id === this.#preflightId) return;
    this.#preflightId = preflight.id;
    this.#load(preflight).then(
      (event) => this.#send(event),
      // If the configuration cannot be loaded, the subscriber is not asked, and the preflight lists it as unknown.
      () => undefined,
    );
  }

  #send(event: FeedEvent): void {
    this.#due.set(event.kind, event);
    this.#listener?.changed();
  }
}
