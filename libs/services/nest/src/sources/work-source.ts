/**
 * Something that brings work into the process, such as the consumer of a queue. Give it to `WorkSources.add`. Corral calls one method at a
 * time, and waits for a promise that it returns.
 */
export interface WorkSource {
  /** The name in the log. */
  readonly name: string;
  /** Keeps a library from beginning by itself. It is called when the source is added, and must act before the broker has handed anything over. */
  hold?(): void;
  /** Begins to take work. It is called after the start hooks, and again when a drain is undone. A guest takes no work, so it never calls this method. */
  begin(): unknown;
  /** Stops taking work, at a shutdown or a drain. The connection must stay open, so that the handlers can acknowledge and reply. */
  stop(): unknown;
  /** Resolves when the work that was taken has ended. Work that runs in `WorkSources.handle` is waited for without this method. */
  idle?(): unknown;
}

/**
 * | Kind | In a guest | Stops |
 * | --- | --- | --- |
 * | `queue`: the broker gives other replicas what this one does not take | Off | At a drain, and when a shutdown begins |
 * | `subscription`: this replica would miss what is sent meanwhile | Off | When a shutdown begins |
 * | `server`: callers connect to the process | On | When the callers have had their time to leave |
 * | `closing`: it can be stopped only by closing its connection | Off | After all other work, whose replies may need it |
 */
export type SourceKind = 'queue' | 'subscription' | 'server' | 'closing';

/** A source of one of Corral's own adapters. A source without a kind is a `queue`. */
export interface AdaptedSource extends WorkSource {
  readonly kind?: SourceKind;
}
