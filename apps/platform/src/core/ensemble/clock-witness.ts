/**
 * A retention deletes for good, so one host whose clock runs ahead must not be able to end it early. Before a platform deletes anything
 * because of its age, it asks the members for their time, and goes on only if a majority has reached its own.
 */
import type { Client, ClientOptions } from '@corral/client';
import { type MemberAddress, memberAddresses } from '@corral/client/internal';
import { type sendFourLetterWord, TIME_WORD } from '@corral/net';
import { describeError, type Logger } from '@corral/primitives';

/** A platform may be this far ahead, which is little beside any retention. */
const TOLERANCE_MS = 5 * 60_000;
/** A verdict is used for this long, unless the wall clock jumps. */
const VERDICT_MS = 5 * 60_000;
const JUMP_MS = 1000;
const REQUEST_MS_MAX = 5000;
/** Apache ZooKeeper cannot tell its time, and would log the question as a broken request. */
const APACHE_VERSION = /^Zookeeper version: (?!.*-corral-)/;

export class ClockWitness {
  #verdict: { readonly atMs: number; readonly offsetMs: number; readonly isConfirmed: Promise<boolean> } | undefined;

  constructor(
    private readonly client: Client,
    private readonly options: ClientOptions,
    private readonly askMember: typeof sendFourLetterWord,
    private readonly logger: Logger,
  ) {}

  /** Whether this platform may delete by its own wall clock now. It never rejects. */
  readonly isConfirmed = (): Promise<boolean> => {
    const { clock } = this.client.lifetime.host;
    const [atMs, known] = [clock.nowMs(), this.#verdict];
    const offsetMs = clock.wallClockMs() - atMs;
    if (known !== undefined && atMs - known.atMs < VERDICT_MS && Math.abs(offsetMs - known.offsetMs) < JUMP_MS)
      return known.isConfirmed;
    const isConfirmed = this.#confirm(clock.wallClockMs() - TOLERANCE_MS).then(
      () => true,
      (error: unknown) => {
        this.logger('warn', 'deleting nothing that has expired: the clock is not confirmed', {
          cause: describeError(error),
        });
        return false;
      },
    );
    this.#verdict = { atMs, offsetMs, isConfirmed };
    return isConfirmed;
  };

  /** @throws unless a majority of the voting members has reached this time */
  async #confirm(timeMs: number): Promise<void> {
    const { data } = await this.client.getConfig({ timeoutMs: REQUEST_MS_MAX });
    const voters = data
      .toString('utf8')
      .split('\n')
      .filter((line) => !line.includes(':observer'));
    const members = memberAddresses(voters.join('\n'), this.options.connect);
    const answers = await Promise.all(members.map((member) => this.#askTime(member)));
    const leaderMs = answers.includes('apache') ? await this.#readLeaderTime() : undefined;
    const count = answers.filter((answer) => ((answer === 'apache' ? leaderMs : answer) ?? 0) >= timeMs).length;
    if (2 * count > members.length) return;
    const silentCount = answers.filter((answer) => answer === undefined).length;
    throw new Error(
      `${count} of ${members.length} members have reached this host's time, and ${silentCount} did not answer; run "corral doctor"`,
    );
  }

  async #askTime({ host, port }: MemberAddress): Promise<number | 'apache' | undefined> {
    if (port === undefined) return undefined;
    const { tls } = this.options;
    const ask = async (word: string): Promise<string> => {
      const reply = await this.askMember(host, port, word, typeof tls === 'function' ? tls() : tls);
      return reply.kind === 'answer' ? reply.text : '';
    };
    if (APACHE_VERSION.test(await ask('srvr'))) return 'apache';
    const text = await ask(TIME_WORD);
    return /^\d+\n$/.test(text) ? Number(text) : undefined;
  }

  /** The leader stamps each write, and so speaks for the members that cannot be asked. */
  async #readLeaderTime(): Promise<number> {
    const call = { timeoutMs: REQUEST_MS_MAX };
    const { path, stat } = await this.client.createWithStat('/corral/clock-', '', {
      ...call,
      mode: 'ephemeral-sequential',
    });
    await this.client.delete(path, call);
    return stat.ctimeMs;
  }
}
