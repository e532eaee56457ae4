import { CallTimeoutError, NoAuthError, UnimplementedError } from '@corral/client';
import { readFamilies, readHotPaths } from '@corral/client/internal';
import type { HostClock } from '@corral/timing';
import type { ZnodeFamily } from '@corral/wire';
import { CommandFailedError } from '../command.js';
import type { MemberClient } from '../ensemble/member-clients.js';
import { type MemberUsage, type Usage, usageOf } from './usage.js';

const PATHS_MAX = 100;
const ANSWER_MS_MAX = 3_000;
/** For members that were silent the last time, so that they do not hold up the others. */
const NEXT_ANSWER_MS_MAX = 200;
/** Znodes are counted again after this time, or ten times as long as it took. */
const COUNT_INTERVAL_MS = 10_000;

/** Asks the members of an ensemble again and again. */
export class UsageSurvey {
  readonly #members: readonly MemberClient[];
  readonly #clock: HostClock;
  /** Members that are not Corral's end the connection when they are asked. */
  readonly #others = new Set<MemberClient>();
  readonly #silent = new Set<MemberClient>();
  #families: readonly ZnodeFamily[] = [];
  /** Znodes that are counted so far; undefined once the families are known. */
  countedZnodes: number | undefined = 0;
  #counting: Promise<void> | undefined;
  #countAtMs = 0;

  constructor(members: readonly MemberClient[], clock: HostClock) {
    this.#clock = clock;
    this.#members = members;
  }

  /** `waits` for the families. Otherwise, they are those of the last time; there are none at first. @throws CommandFailedError if no member answers */
  async ask({ waits }: { readonly waits: boolean }): Promise<Usage> {
    const answers = await Promise.all(this.#members.map((member) => this.#ask(member)));
    const at = answers.findLastIndex((answer) => 'report' in answer);
    const first = answers[0];
    if (at < 0) throw new CommandFailedError(first !== undefined && 'problem' in first ? first.problem : 'no members');
    if (this.#clock.nowMs() >= this.#countAtMs) this.#counting ??= this.#count(this.#members[at]!);
    if (waits) await this.#counting;
    return usageOf(answers, this.#families);
  }

  async #ask(member: MemberClient): Promise<MemberUsage> {
    const { address, client } = member;
    if (this.#others.has(member)) return { address, problem: NOT_CORRAL };
    const timeoutMs = this.#silent.delete(member) ? NEXT_ANSWER_MS_MAX : ANSWER_MS_MAX;
    try {
      return { address, report: await readHotPaths(client, PATHS_MAX, { timeoutMs }) };
    } catch (error) {
      if (error instanceof UnimplementedError) this.#others.add(member);
      if (error instanceof CallTimeoutError) this.#silent.add(member);
      return { address, problem: problemOf(error as Error) };
    }
  }

  async #count({ client }: MemberClient): Promise<void> {
    const beganAtMs = this.#clock.nowMs();
    try {
      this.#families = await readFamilies(client, (znodes) => {
        if (this.countedZnodes !== undefined) this.countedZnodes = znodes;
      });
      this.countedZnodes = undefined;
    } catch {
      // The member has gone. The next try asks another one.
    }
    const tookMs = this.#clock.nowMs() - beganAtMs;
    this.#countAtMs = this.#clock.nowMs() + Math.max(COUNT_INTERVAL_MS, 10 * tookMs);
    this.#counting = undefined;
  }
}

const NOT_CORRAL = 'Apache ZooKeeper does not count requests by path';

function problemOf(error: Error): string {
  if (error instanceof UnimplementedError) return NOT_CORRAL;
  if (error instanceof CallTimeoutError) return 'does not answer';
  if (error instanceof NoAuthError) return 'needs the admin permission on /zookeeper; see --auth-file';
  return error.message;
}
