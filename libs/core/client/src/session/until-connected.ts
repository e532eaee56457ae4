import { abortReason, onAbort } from '@corral/timing';
import { type ConnectionState, type ConnectionStates, isConnected } from './connection-state.js';

/** Resolves when the client is connected. Rejects with the signal's reason, or with `closedError` if the client closes. */
export function untilConnected(
  states: ConnectionStates,
  signal: AbortSignal | undefined,
  closedError: () => Error,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const check = (state: ConnectionState): void => {
      if (isConnected(state)) finish(resolve);
      if (state === 'closed') {
        finish(() => {
          reject(closedError());
        });
      }
    };
    const stopStates = states.listen(check);
    let stopSignal = (): void => undefined;
    const finish = (settle: () => void): void => {
      stopStates();
      stopSignal();
      settle();
    };
    stopSignal = onAbort(signal, () => {
      finish(() => {
        reject(abortReason(signal));
      });
    });
    if (signal?.aborted !== true) check(states.current);
  });
}
