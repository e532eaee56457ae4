import { Listeners, type Logger } from '@corral/primitives';
import { AsyncQueue, onAbort } from '@corral/timing';

/**
 * The states of a client, with Curator's names.
 *
 * - `connecting`: the client has not connected yet.
 * - `connected`: it is on the first connection of a session.
 * - `suspended`: the connection is lost, but the session may still be alive.
 * - `reconnected`: it is on a later connection of the same session.
 * - `lost`: the session has ended, or must be presumed to have ended. The client asks for a new one.
 * - `read-only`: it is connected to a server without a quorum.
 */
export type ConnectionState =
  'connecting' | 'connected' | 'suspended' | 'reconnected' | 'lost' | 'read-only' | 'closed';

/** Whether the servers answer requests in this state. */
export function isConnected(state: ConnectionState): boolean {
  return state === 'connected' || state === 'reconnected' || state === 'read-only';
}

/** Whether the client learns of changes in this state. A read-only server does not count, because its data may be old. */
export function isCurrent(state: ConnectionState): boolean {
  return state === 'connected' || state === 'reconnected';
}

/** Unread changes beyond this limit are dropped, the oldest first. */
const UNREAD_STATES_MAX = 64;

type StateListener = (state: ConnectionState) => void;

/** The current state, and its listeners. */
export class ConnectionStates {
  readonly #listeners: Listeners<Parameters<StateListener>>;
  #current: ConnectionState = 'connecting';
  /** Changes that not all listeners know yet, oldest first. */
  readonly #unreported: ConnectionState[] = [];

  constructor(logger: Logger) {
    this.#listeners = new Listeners((error) =>
      logger('error', 'connection state listener threw', { state: this.#unreported[0], cause: String(error) }),
    );
  }

  get current(): ConnectionState {
    return this.#current;
  }

  /** Changes the state, and notifies all listeners. If a listener changes the state again, all listeners still get this change first. */
  set(state: ConnectionState): void {
    if (state === this.#current) return;
    this.#current = state;
    this.#unreported.push(state);
    if (this.#unreported.length > 1) return;
    for (; this.#unreported.length > 0; this.#unreported.shift()) this.#listeners.emit(this.#unreported[0]!);
  }

  /** Calls the listener at every change. The returned function removes it. */
  listen(listener: StateListener): () => void {
    return this.#listeners.add(listener);
  }

  /** Streams the changes from now on, ending with `closed`. */
  open(signal: AbortSignal | undefined): AsyncQueue<ConnectionState> {
    let stopListening = (): void => undefined;
    const queue = new AsyncQueue<ConnectionState>({
      itemsMax: UNREAD_STATES_MAX,
      collapse: (unread) => unread.slice(1),
      onEnd: () => {
        stop();
        stopListening();
      },
    });
    const stop = this.listen((state) => {
      queue.push(state);
      if (state === 'closed') queue.end();
    });
    stopListening = onAbort(signal, () => queue.end());
    if (this.#current === 'closed') queue.end();
    return queue;
  }
}
