/** What `corral` sends to the guard of a command whenever the leader has confirmed the session. */
export interface GuardMessage {
  /** The grant is surely held until then, by a monotonic clock that `corral` and its guard share. */
  readonly heldUntilMs: number;
  /** How long the command may take to end after SIGTERM, before SIGKILL. */
  readonly killDelayMs: number;
}

/** The guard of a command, as `corral` sees it. It keeps running while `corral` is frozen. */
export interface Guard {
  /** Resolves with its exit code, or `undefined` if it was killed. The command has been ended in both cases. */
  readonly exited: Promise<number | undefined>;
  /** `heldUntilMs` is by the clock of the host. */
  send(message: GuardMessage): void;
  signal(signal: NodeJS.Signals): void;
  /** Makes it stop the command. */
  disconnect(): void;
}

export type StartGuard = (
  command: readonly string[],
  options: { readonly env: NodeJS.ProcessEnv; readonly sharesTerminal: boolean },
) => Guard;
