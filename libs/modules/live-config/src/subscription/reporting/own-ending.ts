import { ErrorCode } from '@corral/model';
import type { HostClock } from '@corral/timing';
import type { Ack } from '../../records/ack.js';
import type { ReleaseNumbers } from '../../records/acknowledgement.js';
import { decodeEnding, encodeEnding, type EndingData, endingName } from '../../records/ending.js';
import type { ScopePaths } from '../../records/paths.js';
import { type ConfigClient, hasCode } from '../../znodes/client-port.js';
import { pruneEndings, rewriteEnding, writeEnding } from '../../znodes/endings.js';

/** About one start in this many prunes old endings, because without a platform nothing else does. */
const PRUNE_EVERY = 32;

export interface OwnEndingInputs {
  readonly client: ConfigClient;
  readonly paths: ScopePaths;
  /** The name of the subscriber's record. */
  readonly name: string;
  readonly incarnation: string;
  readonly host: string | undefined;
  readonly program: string | undefined;
  /** The releases that the subscriber is to run now, if that is known. */
  readonly given: () => ReleaseNumbers | undefined;
  readonly clock: HostClock;
  readonly random: () => number;
}

/** Writes the ending of a subscriber with a session. The ending says `lost` from the start, until the subscriber leaves. */
export class OwnEnding {
  readonly #in: OwnEndingInputs;
  readonly #name: string;
  #trials: readonly string[] = [];
  /**
   * What the last write has stored, and in which session. A new session writes again, because the ending may have been pruned in between.
   */
  #written:
    | { readonly session: bigint; readonly trials: readonly string[]; readonly given: ReleaseNumbers | undefined }
    | undefined;
  /** The releases that the ending names before they are applied. */
  #given: ReleaseNumbers | undefined;
  #isDenied = false;
  #isFinal = false;

  constructor(inputs: OwnEndingInputs) {
    this.#in = inputs;
    this.#name = endingName(inputs.name, inputs.incarnation);
  }

  /** Whether ACLs prevent writing the ending, as ACLs from an earlier release without endings do. */
  get isDenied(): boolean {
    return this.#isDenied;
  }

  /** Sets the rollouts that select the subscriber. Returns whether one of them is new, which requires a write. */
  setTrials(trials: readonly string[]): boolean {
    if (trials.every((key) => this.#trials.includes(key))) return false;
    this.#trials = trials;
    return true;
  }

  /** The next `write` names these releases, so that a crash from then on counts against them. */
  setGiven(numbers: ReleaseNumbers): void {
    this.#given = numbers;
  }

  /** Writes the ending. Call it only while the subscriber's record exists, because an ending without a record counts as real. */
  async write(signal: AbortSignal): Promise<void> {
    const { client, host, paths, program, random } = this.#in;
    const [before, session, trials, given] = [this.#written, client.sessionId, this.#trials, this.#given];
    if (this.#isFinal || (before?.session === session && before.trials === trials && before.given === given)) return;
    const store = before === undefined ? writeEnding : rewriteEnding;
    try {
      await store(client, paths, this.#name, { ending: 'lost', host, program, trials, given }, signal);
      this.#isDenied = false;
      if (before === undefined && random() < 1 / PRUNE_EVERY)
        pruneEndings(client, paths, signal).catch(() => undefined);
    } catch (error) {
      if (!hasCode(error, ErrorCode.noAuth)) throw error;
      this.#isDenied = true;
    }
    this.#written = { session, trials, given };
  }

  /** The next `write` restores the ending, which another process may have overwritten. */
  forget(): void {
    this.#written = undefined;
  }

  /** Calls back whenever another process or an admin has declared this incarnation ended. It never rejects. */
  async onDeclared(listener: () => void, signal: AbortSignal): Promise<void> {
    const { client, paths } = this.#in;
    try {
      for await (const znode of client.watchData(`${paths.endings}/${this.#name}`, { signal })) {
        if (znode !== undefined && decodeEnding('', this.#name, znode.data)?.endedAtMs !== undefined) listener();
      }
    } catch {
      // The error is ignored, because the writer of the record also checks once a minute.
    }
  }

  /**
   * Writes the final ending, and never rejects. It sends one request at once, so that the write precedes the end of a session that is being
   * closed.
   */
  async finish(ending: EndingData['ending']): Promise<void> {
    const { client, clock, given, host, paths, program } = this.#in;
    if (this.#isFinal) return;
    this.#isFinal = true;
    const data = encodeEnding({
      ending,
      host,
      program,
      endedAtMs: clock.wallClockMs(),
      trials: this.#trials,
      given: given(),
    });
    await client.set(`${paths.endings}/${this.#name}`, data).catch(() => undefined);
  }

  /** Notes that this incarnation has taken the record of another. It never rejects, and after a failure the other one is shown as lost. */
  async replaces({ incarnation }: Ack): Promise<void> {
    const { client, clock, name, paths } = this.#in;
    if (incarnation === undefined || incarnation === this.#in.incarnation) return;
    const path = `${paths.endings}/${endingName(name, incarnation)}`;
    try {
      const znode = await client.getOrUndefined(path);
      const known = JSON.parse(znode!.data.toString()) as EndingData;
      const data = encodeEnding({ ...known, ending: 'replaced', endedAtMs: clock.wallClockMs() });
      if (known.endedAtMs === undefined) await client.set(path, data, { version: znode!.stat.version });
    } catch {
      // The predecessor has no ending, or has just written its own.
    }
  }
}
