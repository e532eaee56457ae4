import { awaitRelease as awaitOutcome, type ConfigApi, type ReleaseWaitOptions, type WaitOutcome } from '@corral/api';
import type { AcknowledgementReport } from '@corral/live-config';
import { checkScope, isReached } from '@corral/live-config/internal';
import type { HostClock } from '@corral/timing';
import { Exit, ExitCode } from '../../command.js';
import type { ConnectionOptions } from '../../ensemble/connection-options.js';
import { hostOf } from '../../host/system-host.js';
import type { OutputOptions } from '../../output/output-option.js';
import { printLines } from '../../print-lines.js';
import { printable } from './as-code/plan-lines.js';

/** Prints a result. */
export type Say = (line: string) => Promise<void>;

/** How a command waits for a release. */
export interface Waiting {
  readonly wait: number | true | undefined;
  /** If set, a subscriber to which the release was only delivered does not count. */
  readonly confirmed?: boolean | undefined;
  readonly say: Say;
  /** Receives the progress lines. */
  readonly writeError: (text: string) => void;
  readonly clock: HostClock;
}

export function waitingOf(
  options: ConnectionOptions & OutputOptions & Pick<Waiting, 'confirmed'>,
  wait: Waiting['wait'],
): Waiting {
  const { clock, writeError } = hostOf(options);
  // With another format, the lines go to standard error, because a program reads standard output.
  const say: Say = async (line) =>
    options.output === 'table' ? printLines([printable(line)]) : writeError(`${printable(line)}\n`);
  return { wait, confirmed: options.confirmed, say, writeError, clock };
}

/** Waits for a release with its progress on standard error, and says how that ended. */
export async function awaitRelease(
  store: ConfigApi,
  scope: string,
  release: number,
  { clock, confirmed, say, wait, writeError }: Waiting,
): Promise<WaitOutcome> {
  const log = new ProgressLog(clock, writeError);
  const options: ReleaseWaitOptions = {
    confirmed,
    timeoutMs: typeof wait === 'number' ? wait : undefined,
    clock,
    onProgress: (line, isNewStep) => {
      log.update(line);
      if (isNewStep) log.flush();
    },
    onOutage: (line) => log.interrupt(line),
  };
  const outcome = await awaitOutcome(store, { ...checkScope(scope), release }, options).finally(() => log.close());
  for (const line of outcome.evidence ?? []) writeError(`evidence: ${printable(line)}\n`);
  await say(outcome.error ?? outcome.acknowledgement!.summary);
  return outcome;
}

/** Ends the command unless the wait has succeeded. @throws Exit */
export function exitUnlessServed({ error, isSuspected }: WaitOutcome): void {
  if (error !== undefined) throw new Exit(isSuspected === true ? ExitCode.isSuspected : ExitCode.failure);
}

/**
 * Returns the report of an earlier release if there is nothing to wait for. Lost subscribers are ignored, because the release may be months
 * old, and a crash since then must not fail every run of a pipeline.
 */
export async function reportIfInForce(
  store: ConfigApi,
  scope: string,
  release: number,
  waiting: Pick<Waiting, 'confirmed'>,
): Promise<AcknowledgementReport | undefined> {
  if ((await store.status(checkScope(scope))).rollout?.release === release) return undefined;
  const report = await store.acknowledgement({ ...checkScope(scope), release });
  const present = { ...report, lostCount: 0, reached: report.reached || report.lostCount !== undefined };
  return isReached(present, waiting) ? report : undefined;
}

/**
 * A command that changes nothing is run again to learn whether its values are in force. Returns why they are not, if a value of an earlier
 * release still waits for a restart.
 */
export async function pendingRestartOf(store: ConfigApi, scope: string): Promise<string | undefined> {
  const { subscribers } = await store.subscribers(checkScope(scope));
  const names = subscribers.filter(({ restartPending }) => restartPending === true).map(({ instanceId }) => instanceId);
  return names.length === 0 ? undefined : `${scope} is not in force until a restart of ${names.join(', ')}`;
}

const INTERVAL_MS = 2000;
/** CI systems end a job that prints nothing for long. */
const REPEAT_MS = 30_000;

/** Prints the state of a wait in whole lines, few enough for a CI log. A wait that ends at once prints none. */
class ProgressLog {
  readonly #clock: HostClock;
  readonly #write: (text: string) => void;
  readonly #startedAtMs: number;
  #line: string | undefined;
  #interruption: string | undefined;
  #printed: { readonly line: string; readonly atMs: number } | undefined;
  readonly close: () => void;

  constructor(clock: HostClock, write: (text: string) => void) {
    this.#clock = clock;
    this.#write = write;
    this.#startedAtMs = clock.nowMs();
    this.close = clock.every(INTERVAL_MS, () => this.flush());
  }

  /** Only the last line of an interval is printed. */
  update(line: string): void {
    this.#line = line;
  }

  /** Replaces the line until it is called with `undefined`. */
  interrupt(line: string | undefined): void {
    this.#interruption = line;
  }

  /** Prints the current line now, unless it was printed recently. */
  flush(): void {
    const [line, atMs] = [this.#interruption ?? this.#line, this.#clock.nowMs()];
    if (line === undefined || (line === this.#printed?.line && atMs - this.#printed.atMs < REPEAT_MS)) return;
    this.#printed = { line, atMs };
    this.#write(`[${Math.round((atMs - this.#startedAtMs) / 1000)} s] ${printable(line)}\n`);
  }
}
