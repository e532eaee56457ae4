import type { ClientHandler, PeerLinkHandler } from '@corral/member';

/**
 * Separates a member from the event loop. The store reports damage and then throws, through whatever the member was doing. The guard ends that
 * exception, and passes no more events to the member, whose state is undefined from then on.
 */
export class DamageGuard {
  isDamaged = false;

  readonly run = (handle: () => void): void => {
    if (this.isDamaged) return;
    try {
      handle();
    } catch (error) {
      this.#caught(error);
    }
  };

  #caught(error: unknown): void {
    if (!this.isDamaged) throw error;
  }

  client(handler: ClientHandler): ClientHandler {
    return {
      // Without `run`, which would cost a closure for each request.
      onFrame: (buffer, start, end) => {
        try {
          if (!this.isDamaged) handler.onFrame(buffer, start, end);
        } catch (error) {
          this.#caught(error);
        }
      },
      onTurnEnd: this.#guarded(handler.onTurnEnd.bind(handler)),
      onEnded: this.#guarded(handler.onEnded.bind(handler)),
      onDrained: this.#guarded(handler.onDrained.bind(handler)),
      // Releases what the connection holds, such as the snapshot of a backup.
      onClosed: handler.onClosed.bind(handler),
    };
  }

  peer(handler: PeerLinkHandler): PeerLinkHandler {
    return {
      onMessage: (message) => {
        try {
          if (!this.isDamaged) handler.onMessage(message);
        } catch (error) {
          this.#caught(error);
        }
      },
      onTurnEnd: this.#guarded(handler.onTurnEnd.bind(handler)),
      onDrained: this.#guarded(handler.onDrained.bind(handler)),
      onClosed: handler.onClosed.bind(handler),
    };
  }

  #guarded(handle: () => void): () => void {
    return () => {
      this.run(handle);
    };
  }
}
