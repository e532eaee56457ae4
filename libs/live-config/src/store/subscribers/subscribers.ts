import { backoffMs } from '@corral/primitives';
import { InvalidInputError } from '../../errors.js';
import { type Clock, pause } from '../../clock.js';
import type { ConfigClient } from '../../ensemble/client-port.js';
import { childrenOf } from '../../ensemble/ensure-znodes.js';
import type { ScopeReader } from '../../ensemble/scope-reader.js';
import { readAcks } from '../../ensemble/read-acks.js';
import { type Ack, withoutDetails } from '../../layout/ack.js';
import { isApplicationNode } from '../../layout/paths.js';
import { type CurrentRelease, releaseFor } from '../../layout/current-release.js';
import type { Scope } from '../../names.js';
import { checkOptionNames } from '../../option-names.js';
import { type Withdrawals, withdrawalsSince } from '../reading/withdrawals.js';
import { releaseOf, reportOf, withdrawnReport } from './acknowledgement.js';
import type { AcknowledgementReport, PublishWait, SubscriberInfo } from '../types.js';

/** Between two looks: most answer within some tenths of a second. */
const POLL_MS_MIN = 100;
const POLL_MS_MAX = 500;

interface Question {
  readonly scope: Scope;
  readonly release: number;
  readonly share: number;
}

/**
 * Knows the live subscribers and what they run with. Each keeps one ephemeral up to date; who wants to know asks, and asks again only
 * those that have not answered, so a thousand of them cost a handful of requests and no watch.
 */
export class Subscribers {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #clock: Clock;

  constructor(client: ConfigClient, reader: ScopeReader, clock: Clock) {
    this.#client = client;
    this.#reader = reader;
    this.#clock = clock;
  }

  /** The live subscribers of an application; of all applications of the namespace, when the scope is its defaults. */
  async list(scope: Scope, signal?: AbortSignal): Promise<SubscriberInfo[]> {
    return [...(await this.acks(scope, signal)).values()].map(withoutDetails);
  }

  /** The same with all that they report, by the paths of their znodes. */
  async acks(scope: Scope, signal?: AbortSignal): Promise<Map<string, Ack>> {
    return readAcks(this.#client, await this.#names(scope, signal), signal);
  }

  /** Who of those that are meant to see a release has applied it. */
  async report(scope: Scope, release: number, share: number, signal?: AbortSignal): Promise<AcknowledgementReport> {
    return this.#reportOn({ scope, release, share }, await this.list(scope, signal), signal);
  }

  /** Waits until the share has applied the release, until so many have refused it that it cannot be reached, or until time is up. */
  async waitFor(
    scope: Scope,
    release: number,
    { share, timeoutMs }: CheckedWait,
    signal?: AbortSignal,
  ): Promise<AcknowledgementReport> {
    const deadlineMs = this.#clock.nowMs() + timeoutMs;
    const settled = new Map<string, SubscriberInfo>();
    for (let polls = 0; ; polls += 1) {
      const names = await this.#names(scope, signal);
      const open = names.filter((name) => settled.get(name) === undefined);
      const read = await readAcks(this.#client, open, signal);
      for (const [name, info] of read) if (releaseOf(scope, info) === release) settled.set(name, info);
      const live = names.flatMap((name) => settled.get(name) ?? read.get(name) ?? []);
      const report = await this.#reportOn({ scope, release, share }, live, signal);
      if (report.reached || report.laggingCount === 0) return report;
      const leftMs = deadlineMs - this.#clock.nowMs();
      if (leftMs <= 0) return report;
      await pause(this.#clock, backoffMs(polls, { minMs: POLL_MS_MIN, maxMs: Math.min(POLL_MS_MAX, leftMs) }), signal);
      signal?.throwIfAborted();
    }
  }

  async #reportOn(
    question: Question,
    subscribers: readonly SubscriberInfo[],
    signal: AbortSignal | undefined,
  ): Promise<AcknowledgementReport> {
    const { release: first, scope } = question;
    const { current } = await this.#reader.current(scope, signal);
    return reportAt(
      current,
      await withdrawalsSince(this.#reader, { scope, current, first }, signal),
      question,
      subscribers,
    );
  }

  /** The znodes of the subscribers. */
  async #names(scope: Scope, signal: AbortSignal | undefined): Promise<string[]> {
    const { namespace, application } = scope;
    const applications =
      application === undefined
        ? (await childrenOf(this.#client, `${this.#reader.root}/${namespace}`, signal)).filter(isApplicationNode)
        : [application];
    const names: string[] = [];
    for (const each of applications) {
      const { acks } = this.#reader.paths({ namespace, application: each });
      names.push(...(await childrenOf(this.#client, acks, signal)).map((name) => `${acks}/${name}`));
    }
    return names;
  }
}

/** During a rollout only the subscribers that its stages have reached count. None is waited for once it is withdrawn. */
function reportAt(
  current: CurrentRelease,
  withdrawals: Withdrawals,
  { scope, release, share }: Question,
  subscribers: readonly SubscriberInfo[],
): AcknowledgementReport {
  const { rollout, lastRollout } = current;
  const withdrawn = withdrawals.get(release);
  if (withdrawn !== undefined) {
    const isItsRollout = lastRollout?.release === release && lastRollout.outcome !== 'completed';
    return withdrawnReport(scope, release, isItsRollout ? withdrawn : `withdrawn: ${withdrawn}`);
  }
  if (rollout?.state.release !== release) return reportOf(scope, release, subscribers, share, withdrawals);
  const selected = subscribers.filter((subscriber) => releaseFor(current, subscriber)?.release === release);
  const report = reportOf(scope, release, selected, share);
  if (selected.length > 0 || subscribers.length === 0) return report;
  const summary = `${report.summary}; its stage selects none of the ${subscribers.length} live subscribers`;
  return { ...report, summary, reached: false };
}

/** How long to wait for subscribers, with the defaults filled in. */
export interface CheckedWait {
  readonly share: number;
  readonly timeoutMs: number;
}

/** Checks how long to wait for subscribers. @throws InvalidInputError */
export function checkWait(wait: PublishWait): CheckedWait {
  const { share = 0.95, timeoutMs = 30_000 } = checkOptionNames(wait, { share: true, timeoutMs: true }, 'wait');
  if (!(share >= 0 && share <= 1)) throw new InvalidInputError('wait.share', 'must be a number from 0 to 1');
  if (!(timeoutMs >= 0)) throw new InvalidInputError('wait.timeoutMs', 'must be a number of milliseconds, 0 or more');
  // Text, as from an environment variable, would be appended to the time instead of added to it.
  return { share, timeoutMs: Number(timeoutMs) };
}
