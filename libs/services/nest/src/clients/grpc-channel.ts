/** The parts of @grpc/grpc-js that are used here. Corral does not depend on that package. */

/** These are two of gRPC's connectivity states. The states above `READY` are failures. */
export const [CONNECTING, READY] = [1, 2];
/** These are three of gRPC's status codes. */
export const [CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE] = [1, 4, 14];

export type Deadline = Date | number;

export interface GrpcStatus {
  readonly code: number;
  readonly details: string;
  readonly metadata: { get(key: string): readonly unknown[] };
  /** The error of Corral that has ended the call. gRPC copies this field into the error that it gives the caller. */
  readonly cause?: unknown;
}

export interface GrpcListener {
  onReceiveMetadata(metadata: object): void;
  onReceiveMessage(message: unknown): void;
  onReceiveStatus(status: GrpcStatus): void;
}

export interface GrpcCall {
  start(metadata: object, listener: GrpcListener): void;
  setCredentials(credentials: unknown): void;
  sendMessageWithContext(context: { readonly callback?: unknown }, message: unknown): void;
  startRead(): void;
  halfClose(): void;
  cancelWithStatus(code: number, details: string): void;
  getPeer(): string;
  getAuthContext(): unknown;
}

export interface GrpcChannel {
  getConnectivityState(tryToConnect: boolean): number;
  watchConnectivityState(state: number, deadline: Deadline, callback: (error?: Error) => void): void;
  createCall(path: string, deadline: Deadline, ...rest: unknown[]): GrpcCall;
}

/** Calls `expire` at a deadline, which may be `Infinity`. Returns the function that cancels it. */
export function atDeadline(deadline: Deadline, expire: () => void): () => void {
  const leftMs = Number(deadline) - Date.now();
  // A longer delay would overflow the timer, which then fires at once.
  const timer = leftMs < 2 ** 31 ? setTimeout(expire, Math.max(0, leftMs)) : undefined;
  return () => clearTimeout(timer);
}
