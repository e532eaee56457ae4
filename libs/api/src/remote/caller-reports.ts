import { uuidFrom } from '@corral/client/internal';
import { jitteredMs } from '@corral/primitives';
import { CALLER_HEADER, type CallerProgress } from '../contract/registry/caller-progress.js';
import { RELEASED_MAX } from '../contract/registry/inputs.js';
import { INSTANCES } from '../contract/registry/instances.js';
import type { Connection } from './connection.js';
import { PAUSE_MS_MAX, RetryPauses } from './retry-pauses.js';
import { routesOf } from './routes.js';

/** A report that only changes the revision is delayed by this time, so that it can include the next changes. */
const REVISION_DELAY_MS = 1000;
/** While instances drain, the report is repeated at this interval, so that a platform that has restarted learns it too. */
const REPEAT_MS = 5000;

/** Tells the platforms what the reader of a stream has applied. */
export class CallerReports {
  /** The headers that identify this caller in the request for the stream. */
  readonly headers: Readonly<Record<string, string>>;
  readonly #id: string;
  readonly #stopListening: () => void;
  readonly #end = new AbortController();
  readonly #pauses: RetryPauses;
  #sequence = 0;
  #sentReleased = '';
  #timer: unknown;

  constructor(
    private readonly connection: Connection,
    private readonly service: string,
    private readonly progress: CallerProgress,
  ) {
    this.#id = uuidFrom(connection.random);
    this.#pauses = new RetryPauses({ minMs: REVISION_DELAY_MS, maxMs: PAUSE_MS_MAX }, connection.random);
    const pool = progress.pool && JSON.stringify(progress.pool);
    const fields = Object.entries({ ...progress.identity, kind: progress.kind, id: this.#id, pool });
    this.headers = {
      [CALLER_HEADER]: new URLSearchParams(
        fields.filter((field): field is [string, string] => field[1] !== undefined),
      ).toString(),
    };
    this.#stopListening = progress.onChange(() => {
      if (progress.state.released.join('/') === this.#sentReleased) this.#sendIn(REVISION_DELAY_MS);
      else this.#send();
    });
  }

  /**
   * Call this whenever the stream opens, because its platform may know nothing of this caller. Streams resume by the thousand after a
   * failure, so a report that no drain depends on is then spread over the next seconds.
   */
  readonly opened = (): void => {
    const { confirms, released } = this.progress.state;
    if (this.#sequence === 0 || released.length > 0 || confirms === false) this.#send();
    else this.#sendIn(jitteredMs(REPEAT_MS, this.connection.random(), 0.5, 1.5));
  };

  readonly #send = (): void => {
    const { connection, progress, service } = this;
    const { released } = progress.state;
    connection.clock.clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#sentReleased = released.join('/');
    if (released.length > 0) this.#sendIn(REPEAT_MS);
    const body = { ...progress.state, released: released.slice(0, RELEASED_MAX), sequence: ++this.#sequence };
    const sent = routesOf(connection, INSTANCES).reportCaller(
      { ...body, service, id: this.#id },
      { signal: this.#end.signal },
    );
    sent.then(
      () => this.#pauses.reset(),
      (error: unknown) => {
        if (connection.reachability.isOutage(error)) this.#sendIn(this.#pauses.after(error));
      },
    );
  };

  close(): void {
    this.#end.abort();
    this.#stopListening();
    this.connection.clock.clearTimeout(this.#timer);
  }

  #sendIn(delayMs: number): void {
    if (!this.#end.signal.aborted) this.#timer ??= this.connection.clock.background.setTimeout(this.#send, delayMs);
  }
}
