import { ackName, partsOfAckName } from './paths.js';
import type { EndedSubscriber } from './types.js';

/** What is stored about the end of one incarnation of a subscriber. */
export interface EndingData extends Pick<EndedSubscriber, 'endedAtMs' | 'ending' | 'given' | 'host'> {
  /** The rollouts, as `trialKey` names them, whose release the subscriber had been given. */
  readonly trials: readonly string[];
  /** The subscriber's label `PROGRAM`. */
  readonly program?: string | undefined;
}

export interface Ending extends EndedSubscriber, EndingData {}

const ENDINGS: readonly unknown[] = ['left', 'lost', 'replaced', 'revoked'];

/** Whether the process ended unintentionally, as in a crash. */
export const isAbrupt = ({ ending }: Pick<EndedSubscriber, 'ending'>): boolean =>
  ending === 'lost' || ending === 'replaced';

/** `record` is the name of the subscriber's own znode. */
export const endingName = (record: string, incarnation: string): string => `${record}@${incarnation}`;

/** Returns the name under which the ending of a present subscriber is stored, or `undefined` if it has no incarnation. */
export function endingNameOf(
  one: Pick<EndedSubscriber, 'instanceId' | 'profiles'> & { incarnation?: string | undefined },
): string | undefined {
  return one.incarnation === undefined ? undefined : endingName(ackName(one.profiles, one.instanceId), one.incarnation);
}

export function encodeEnding({ endedAtMs, ending, given, host, program, trials }: EndingData): string {
  return JSON.stringify({ ending, host, endedAtMs, trials, given, program });
}

/** Decodes an ending. Subscribers write their endings themselves, so an unreadable one is ignored. */
export function decodeEnding(application: string, name: string, data: Uint8Array): Ending | undefined {
  const at = name.lastIndexOf('@');
  try {
    const { endedAtMs, ending, given, host, program, trials } = JSON.parse(
      Buffer.from(data).toString('utf8'),
    ) as EndingData;
    if (at < 0 || !ENDINGS.includes(ending) || !Array.isArray(trials)) return undefined;
    const who = { application, ...partsOfAckName(name.slice(0, at)), incarnation: name.slice(at + 1) };
    return { ...who, host, ending, endedAtMs, trials, ...(given && { given }), ...(program && { program }) };
  } catch {
    return undefined;
  }
}
