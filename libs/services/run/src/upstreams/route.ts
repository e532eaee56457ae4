export interface Target {
  readonly host: string;
  readonly port: number;
  readonly isTls: boolean;
  /** The id of the instance. An active has none. */
  readonly id: string | undefined;
}

/** The way to the instances of one service, or to the active of one group. */
export interface Route {
  /** The lane of all calls, whatever their headers say. */
  readonly lane?: string | undefined;
  /** Calls `send` with a target, and again with another if no server has acted on the request. */
  call<T>(signal: AbortSignal, send: (target: Target) => Promise<T>, lane?: string): Promise<T>;
  /** Is told of each call in a lane that has failed or has got a server's error, which a preview further on may have caused. */
  readonly onLaneFailure?: () => void;
  /** Resolves when another active has taken over, or the signal aborts. Only a group has this method. */
  untilReplaced?(signal: AbortSignal): Promise<void>;
  /** Counts an open connection as a call until the signal aborts, and calls `onDrain` once if its instance drains or vanishes. Only a service has this method. */
  hold?(target: Target, signal: AbortSignal, onDrain: () => void): void;
  onFailure(error: unknown): void;
}
