/**
 * The longest interval between two ticks of a busy member. It is half a step of session expiry, so a session expires less than a tenth of a
 * second late.
 */
const BUSY_MS = 25;
/** A lone server at rest ticks at this interval, because waking up is most of what it costs. */
const RESTING_MS = 200;
/** More requests since the last tick, or a tick that took longer, show that there is work. A platform at rest makes a few requests too. */
const RESTING = { requestsMax: 10, tickMsMax: 1 };

export interface TickOptions {
  readonly isAlone: boolean;
  /** Containers and TTLs may have a shorter check interval. */
  readonly intervalMsMax: number;
  readonly requestCount: () => number;
}

/**
 * Calls `tick` until the returned function is called. After the process has stalled, the clients' pings are waiting in the sockets. The tick
 * runs in `setImmediate`, so that those pings are read before sessions are checked for expiry.
 */
export function startTicks(tick: () => void, { intervalMsMax, isAlone, requestCount }: TickOptions): () => void {
  let timer: NodeJS.Timeout | undefined;
  let [intervalMs, seenCount, isStopped] = [0, 0, false];
  const runEvery = (ms: number): void => {
    if (ms === intervalMs || isStopped) return;
    clearInterval(timer);
    [timer, intervalMs] = [setInterval(() => setImmediate(run), Math.min(ms, intervalMsMax)), ms];
  };
  const run = (): void => {
    const [startMs, newCount] = [performance.now(), requestCount() - seenCount];
    seenCount += newCount;
    tick();
    const isResting = isAlone && newCount <= RESTING.requestsMax && performance.now() - startMs <= RESTING.tickMsMax;
    runEvery(isResting ? RESTING_MS : BUSY_MS);
  };
  runEvery(BUSY_MS);
  return () => {
    isStopped = true;
    clearInterval(timer);
  };
}
